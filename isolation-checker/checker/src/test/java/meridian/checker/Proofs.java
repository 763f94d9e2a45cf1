package meridian.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import meridian.checker.certificate.Certificate;
import meridian.checker.format.Json;
import meridian.checker.verifier.Verifier;
import tools.jackson.core.JacksonException;

/// Runs the checker, and has the independent verifier confirm every verdict.
final class Proofs {
  private Proofs() {}

  /// The report on a history, all of whose verdicts the verifier has confirmed.
  static Report check(History history, Options options) {
    var report = Checker.check(history, options);
    assertEquals(Map.of(), refuted(report), () -> Histories.text(history));
    return report;
  }

  private static Map<String, String> refuted(Report report) {
    try {
      var certificate = Json.text(Certificate.of(report));
      var refuted = new TreeMap<>(Verifier.verify(report.history(), certificate));
      refuted.values().removeIf(String::isEmpty);
      return refuted;
    } catch (JacksonException e) {
      throw new AssertionError(e);
    }
  }

  static Report check(HistoryBuilder builder) {
    return check(builder.build(), Options.all());
  }
}
