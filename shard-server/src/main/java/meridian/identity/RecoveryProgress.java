package meridian.identity;

/// How far the recovery that began a node's epoch has come.
///
/// @param openEpochs how many epochs have begun since the last recovery that finished
/// @param isSuspended whether the survivors have restarted since the operator's last step. The
///   recovery may then have been abandoned, and the servers that it gave up may have served since
public record RecoveryProgress(int openEpochs, boolean isSuspended) {
  /// The node serves clients. This includes a cluster that was never recovered.
  public static final RecoveryProgress FINISHED = new RecoveryProgress(0, false);

  public boolean isFinished() {
    return openEpochs == 0;
  }

  boolean isRunning() {
    return !isFinished() && !isSuspended;
  }
}
