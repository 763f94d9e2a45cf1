package meridian.admin;

import java.util.List;
import java.util.Optional;

/// The effect of rebuilding a shard.
///
/// @param obstacle why a server of release 0.4.0 cannot use its replica. Later ones refuse instead
/// @param lacksMigratedKeys likewise, whether that replica had not finished copying a migration
/// @param left the surviving servers
/// @param upgradeFinished true. The command of release 0.4.0 requires it
/// @param outdatedCoordinators empty, for the same command
/// @param awaited the shards that must be rebuilt too before clients are admitted
public record RebuildPlan(
    Optional<String> obstacle,
    @WireName("lacksInheritance") boolean lacksMigratedKeys,
    int configuration,
    String left,
    String lost,
    String keys,
    boolean upgradeFinished,
    List<String> outdatedCoordinators,
    List<String> awaited) {
  public static RebuildPlan of(
      int configuration, String left, String lost, String keys, List<String> awaited) {
    return new RebuildPlan(
        Optional.empty(), false, configuration, left, lost, keys, true, List.of(), awaited);
  }
}
