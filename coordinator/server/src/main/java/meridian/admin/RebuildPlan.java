package meridian.admin;

import java.util.Optional;

/// The effect of rebuilding a shard.
///
/// @param obstacle why the answering server's replica is unusable
/// @param lacksMigratedKeys whether that replica had not finished copying a migration
/// @param left the surviving servers
public record RebuildPlan(
    Optional<String> obstacle,
    @WireName("lacksInheritance") boolean lacksMigratedKeys,
    int configuration,
    String left,
    String lost,
    String keys) {}
