package meridian.backup.etcd.source;

/// A lease of etcd.
///
/// @param remainingSeconds rounded up
public record EtcdLease(long grantedSeconds, long remainingSeconds) {}
