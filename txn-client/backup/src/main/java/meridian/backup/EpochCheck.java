package meridian.backup;

import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.model.ClusterEpoch;

/// Keeps a bulk write from reporting success after the cluster may have lost its earlier
/// transactions (rule N20).
public record EpochCheck(Database database, ClusterEpoch first) {
  /// Call this before the first write.
  public static EpochCheck begin(Database database) {
    return new EpochCheck(database, database.epoch());
  }

  /// Continues the check on another connection.
  public EpochCheck on(Database other) {
    return new EpochCheck(other, first);
  }

  /// Call this after the last write.
  public void confirm() {
    if (new RequestRetrier().retry(database::epoch).mayHaveLostCommitsOf(first)) {
      throw new BackupException(
          ExitCode.GONE,
          "the cluster was recovered or replaced meanwhile, so rows may be missing: run the same command again");
    }
  }
}
