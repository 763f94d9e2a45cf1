package meridian.backup.etcd.source;

/// etcd no longer has a revision.
public final class CompactedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CompactedException(long revision) {
    super("etcd has compacted revision " + revision);
  }
}
