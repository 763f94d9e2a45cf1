package meridian.checker.verifier;

import module java.base;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.checker.Abridgement;
import meridian.checker.Gap;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.verifier.Certificate.Claim;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Checks a certificate against the raw history: an execution is evaluated, a refutation replayed.
public final class Verifier {
  private static final JsonMapper JSON = JsonMapper.builderWithJackson2Defaults().build();

  private final Certificate certificate;
  private final History history;

  /// A cache of evaluated executions, keyed by proof number and by whether reads at read
  /// uncommitted are ignored.
  private final Map<List<Object>, Execution> executions = new HashMap<>();

  /// The executions that have passed the level that they name.
  private final Set<Integer> proved = new HashSet<>();

  private Verifier(History history, Certificate certificate) {
    this.certificate = certificate;
    this.history = history.withGaps(List.of());
  }

  /// Maps each claim, such as `snapshot holds`, to the flaw in its proof, or to an empty string if
  /// it is proved.
  ///
  /// @throws JacksonException if the text is not a certificate
  public static Map<String, String> verify(History history, String text) {
    var verifier = new Verifier(history, JSON.readValue(text, Certificate.class));
    var result = new LinkedHashMap<String, String>();
    for (var claim : verifier.certificate.levels().entrySet()) {
      var said = claim.getKey() + (claim.getValue().holds() ? " holds" : " is violated");
      try {
        verifier.check(claim.getKey(), claim.getValue());
        result.put(said, "");
      } catch (RuntimeException e) {
        // Any failure, such as an index out of range, invalidates the proof.
        result.put(said, Objects.requireNonNullElse(e.getMessage(), e.toString()));
      }
    }
    return result;
  }

  private void check(String name, Claim claim) {
    var level = Level.named(name);
    boolean asked = name.equals("asked");
    IntFunction<Level> asks = asked ? history::asked : _ -> level.orElseThrow();
    if (!claim.holds()) {
      require(Abridgement.preservesVerdict(history, asks), "abridged deletions");
      var reads = reads(certificate.gaps()).with(asks, Map.of());
      Replay.check(reads, certificate.refutations().get(claim.proof()));
      return;
    }
    var label = certificate.executions().get(claim.proof()).level();
    if (label != null) {
      var passed = Level.named(label).orElseThrow();
      var claimed = IntStream.range(0, history.transactions()).mapToObj(asks).distinct();
      require(claimed.allMatch(passed::implies), label + " does not imply " + name);
      if (!proved.contains(claim.proof())) {
        evaluate(claim.proof(), _ -> passed, false);
        proved.add(claim.proof());
      }
    } else {
      evaluate(claim.proof(), asks, asked);
    }
  }

  private void evaluate(int proof, IntFunction<Level> asks, boolean asked) {
    var order = certificate.executions().get(proof);
    var reads = reads(order.gaps());
    // All reads are tested, except those that requested read uncommitted.
    var tested = reads.with(asked ? asks : reads.asks(), order.writers());
    var number = List.<Object>of(proof, asked);
    executions.computeIfAbsent(number, _ -> new Execution(tested, order.txns()));
    executions.get(number).check(asks, order.snapshot());
    new Scans(reads.history(), reads.internal()).check(order.txns(), order.snapshot(), asks);
  }

  private Reads reads(@Nullable List<Gap> gaps) {
    var explicit = gaps == null ? history : Scans.withGaps(history, gaps);
    return Reads.of(explicit, certificate.internalReads());
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
