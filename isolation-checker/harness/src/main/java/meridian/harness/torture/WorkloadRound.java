package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.client.MeridianException;
import meridian.harness.torture.TortureResult.InvariantStatus;
import meridian.history.Recorder;
import meridian.terminal.StatusLine;

/// Runs, records and checks one round of workloads on a cluster whose faults the caller injects. A
/// long run has many rounds, so that each history can be checked in a second.
///
/// @param transactions the number of transactions checked
/// @param violation the violation found, if any
/// @param unknown why the round is inconclusive, if it is
public record WorkloadRound(
    int transactions, Optional<String> violation, Optional<String> unknown) {
  private static final List<String> WORKLOADS = List.of("list-append", "bank", "register");
  private static final int CLIENTS = 2;

  /// Runs one round.
  ///
  /// @param endpoints `host:port` of each server
  /// @param rate transactions per second
  /// @param folder a new directory for the history and the verdict
  public static WorkloadRound run(
      List<String> endpoints, Duration time, int rate, long seed, Path folder)
      throws IOException, InterruptedException {
    Level level = Level.STRICT_SERIALIZABLE;
    Settings settings =
        new Settings(
            WORKLOADS,
            List.of(),
            List.of(),
            time,
            CLIENTS,
            rate,
            seed,
            List.of(level),
            folder,
            false);
    Files.createDirectories(folder);
    TortureResult result;
    try (Recorder recorder = Recorder.to(settings.history());
        var target = ConnectedTarget.of(endpoints, false)) {
      result = new Torture(target, settings, StatusLine.NONE, recorder).run();
    } catch (ClusterUnreachableException | MeridianException nothingCommits) {
      return new WorkloadRound(
          0, Optional.empty(), Optional.of(String.valueOf(nothingCommits.getMessage())));
    }
    Verdict verdict = Verdict.of(settings.history(), folder, settings.levels());
    Stream<String> remarks =
        result.workloads().stream()
            .flatMap(done -> done.remarks(settings).map(remark -> done.name() + ": " + remark));
    String said = explanation(result.troubles(), remarks, verdict.why(level));
    return switch (result.standing(settings).and(verdict.standing())) {
      case InvariantStatus.HOLDS ->
          new WorkloadRound(verdict.transactions(), Optional.empty(), Optional.empty());
      case InvariantStatus.VIOLATED ->
          new WorkloadRound(verdict.transactions(), Optional.of(said), Optional.empty());
      case InvariantStatus.UNKNOWN ->
          new WorkloadRound(verdict.transactions(), Optional.empty(), Optional.of(said));
    };
  }

  static String explanation(List<String> troubles, Stream<String> remarks, String evidence) {
    return Stream.of(troubles.stream(), remarks, Stream.of(evidence))
        .flatMap(texts -> texts)
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }
}
