package meridian.identity;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// What a node knows about the progress of an upgrade.
///
/// @param known for each other server, the features that it knew when it was last admitted
/// @param absent the other servers that are not admitted now
/// @param pending the features that finishing the upgrade would enable
/// @param obstacle why it cannot be finished now
public record UpgradeState(
    SortedMap<NodeId, SortedSet<String>> known,
    List<NodeId> absent,
    List<Feature> pending,
    Optional<String> obstacle) {}
