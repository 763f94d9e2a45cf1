package meridian.checker.verifier;

import module java.base;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.verifier.Certificate.Claim;

/// Checks a certificate against the raw history: an execution is evaluated, a refutation replayed.
public final class Verifier {
  private static final JsonMapper JSON = new JsonMapper();

  private final Certificate certificate;
  private final Reads reads;

  /// By number, and whether reads of those that asked for read uncommitted tell nothing.
  private final Map<List<Object>, Execution> executions = new HashMap<>();

  private Verifier(History history, Certificate certificate) {
    this.certificate = certificate;
    this.reads = Reads.of(history, certificate.internalReads());
  }

  /// By claim of the certificate, as `snapshot holds` or `serializable is violated`: empty if it is
  /// proved, else what is wrong with the proof.
  ///
  /// @throws JsonProcessingException if it is no certificate
  public static Map<String, String> verify(History history, String text)
      throws JsonProcessingException {
    var verifier = new Verifier(history, JSON.readValue(text, Certificate.class));
    var result = new LinkedHashMap<String, String>();
    for (var claim : verifier.certificate.levels().entrySet()) {
      var said = claim.getKey() + (claim.getValue().holds() ? " holds" : " is violated");
      try {
        verifier.check(claim.getKey(), claim.getValue());
        result.put(said, "");
      } catch (RuntimeException e) {
        // Numbers of what is not there, say: whatever is wrong with it, it proves nothing.
        result.put(said, Objects.requireNonNullElse(e.getMessage(), e.toString()));
      }
    }
    return result;
  }

  private void check(String name, Claim claim) {
    var level = Level.named(name);
    boolean asked = name.equals("asked");
    IntFunction<Level> asks = asked ? reads.history()::asked : _ -> level.orElseThrow();
    if (claim.holds()) {
      var order = certificate.executions().get(claim.proof());
      // All reads are tested but those of transactions that asked for nothing.
      var tested = reads.with(asked ? asks : reads.asks(), order.writers());
      var number = List.<Object>of(claim.proof(), asked);
      executions.computeIfAbsent(number, _ -> new Execution(tested, order.txns()));
      executions.get(number).check(asks, order.snapshot());
    } else {
      Replay.check(reads.with(asks, Map.of()), certificate.refutations().get(claim.proof()));
    }
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
