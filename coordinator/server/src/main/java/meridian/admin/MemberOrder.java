package meridian.admin;

import java.util.List;

/// A planned membership change.
///
/// @param present the number of the configuration that it replaces
public record MemberOrder(String shard, int present, List<String> members) {
  public ClusterRequest.Members request(boolean isFirst) {
    return new ClusterRequest.Members(shard, present, String.join(",", members), isFirst);
  }
}
