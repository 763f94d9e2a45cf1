package meridian.gateway.etcd.port;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.meridian.etcd.ResponseHeader;
import meridian.client.Database;
import meridian.gateway.etcd.call.Headers;

/// Adds the ids of the cluster and of this gateway to the header of each response. Thread-safe.
final class HeaderStamp {
  private volatile long memberId;
  private volatile long clusterId;

  void setMember(long id) {
    memberId = id;
  }

  boolean knowsCluster() {
    return clusterId != 0;
  }

  /// Blocks unless the cluster's id is known.
  void learnCluster(Database database) {
    if (!knowsCluster()) {
      // Many clients hold the id in a signed number.
      clusterId = database.epoch().cluster() & Long.MAX_VALUE;
    }
  }

  Message apply(Message response) {
    FieldDescriptor field = response.getDescriptorForType().findFieldByNumber(1);
    ResponseHeader header =
        ((ResponseHeader) response.getField(field))
            .toBuilder()
                .setClusterId(clusterId)
                .setMemberId(memberId)
                .setRaftTerm(Headers.RAFT_TERM)
                .build();
    return response.toBuilder().setField(field, header).build();
  }
}
