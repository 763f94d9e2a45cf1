package meridian.admin;

import java.util.List;

/// The effect of rebuilding a shard.
///
/// @param left the surviving servers
/// @param awaited the shards that must be rebuilt too before clients are admitted
public record RebuildPlan(
    int configuration, String left, String lost, String keys, List<String> awaited) {}
