package meridian.identity;

/// How far the recovery that began a node's epoch has come.
public enum RecoveryPhase {
  /// The node serves clients. This includes a cluster that was never recovered.
  FINISHED,
  RUNNING,
  /// The survivors have restarted since the operator's last step. The recovery may have been
  /// abandoned, and the servers that it gave up may have served since.
  SUSPENDED
}
