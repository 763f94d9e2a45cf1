package meridian.admin;

import java.util.List;

/// The replicas of one node, except the directory's.
public record NodeShards(String node, List<ReplicaStatus> shards) {}
