package meridian.gateway.etcd.call;

import dev.meridian.etcd.ResponseHeader;

/// Builds the headers of responses. The port adds the ids of the cluster and the member.
public final class Headers {
  /// A gateway takes part in no elections, so its term never changes.
  public static final long RAFT_TERM = 1;

  private Headers() {}

  public static ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }
}
