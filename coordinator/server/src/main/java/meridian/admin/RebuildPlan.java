package meridian.admin;

import java.util.List;
import java.util.Optional;

/// The effect of rebuilding a shard.
///
/// @param obstacle why the answering server's replica is unusable
/// @param lacksMigratedKeys whether that replica had not finished copying a migration
/// @param left the surviving servers
/// @param upgradeFinished whether no server can run 0.3.0. That release omits the field
/// @param outdatedCoordinators those of 0.3.0 or earlier that are connected to the answering node
public record RebuildPlan(
    Optional<String> obstacle,
    @WireName("lacksInheritance") boolean lacksMigratedKeys,
    int configuration,
    String left,
    String lost,
    String keys,
    boolean upgradeFinished,
    List<String> outdatedCoordinators) {}
