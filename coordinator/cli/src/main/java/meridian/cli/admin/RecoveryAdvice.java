package meridian.cli.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.admin.RecoveryReport;
import meridian.directory.RecoveryFinding;

/// Tells an operator whether to recover from the survivors, or to restore a backup.
///
/// @param restorable the latest time to which the operator's backup can be restored
record RecoveryAdvice(RecoveryReport plan, Optional<Instant> restorable) {
  /// The survivors' time is a closed timestamp, which trails their last commit. A backup that is
  /// ahead by less than this may have nothing that they lack.
  private static final Duration CLOSING_LAG = Duration.ofSeconds(2);

  List<RecoveryFinding> findings() {
    return Stream.concat(
            plan.absent().stream()
                .filter(_ -> plan.due())
                .map(
                    server ->
                        new RecoveryFinding(
                            "fence",
                            server,
                            "is absent: if it still has its disk, start it instead")),
            plan.findings().stream())
        .toList();
  }

  /// The options that carry out the plan.
  String options() {
    return "--apply"
        + (plan.absent().isEmpty() ? "" : " --fence " + String.join(",", plan.absent()));
  }

  /// Whether the backup has commits that the survivors lack, and they have none that it lacks.
  boolean isBackupNewer() {
    return isBackupAheadOfAShard()
        && restorable.orElseThrow().toEpochMilli() >= plan.newestMillis();
  }

  private boolean isBackupAheadOfAShard() {
    return restorable.isPresent()
        && plan.completeThroughMillis()
            .map(Instant::ofEpochMilli)
            .filter(kept -> restorable.get().isAfter(kept.plus(CLOSING_LAG)))
            .isPresent();
  }

  String text() {
    if (plan.completeThroughMillis().isEmpty()) {
      return plan.due()
          ? "A recovery is unfinished, and clients are turned away: add " + options() + "."
          : "Every shard has a majority, so there is nothing to recover."
              + (plan.findings().isEmpty() ? "" : " The findings are those of the last recovery.");
    }
    Instant kept = Instant.ofEpochMilli(plan.completeThroughMillis().get());
    boolean lacksKeys = kept.equals(Instant.EPOCH);
    String survivors =
        lacksKeys
            ? "The survivors lack keys of any age. "
            : "The survivors have every commit up to " + kept + ". ";
    if (isBackupNewer()) {
      return survivors
          + "The backup reaches %s, and is the better choice: restore it into a new cluster."
              .formatted(restorable.orElseThrow());
    }
    if (lacksKeys || isBackupAheadOfAShard()) {
      return survivors
          + restorable.map(time -> "The backup reaches " + time + ". ").orElse("")
          + "Some shards have reached %s, so restoring a backup into a new cluster loses their later commits. To keep those, use %s, and then restore the affected tables or prefixes."
              .formatted(Instant.ofEpochMilli(plan.newestMillis()), options());
    }
    return survivors
        + restorable
            .map(time -> "The backup reaches " + time + ", and is better only")
            .orElse("A backup is better only if it is newer, or")
        + " if no transaction may be torn. To recover, add "
        + options()
        + ".";
  }
}
