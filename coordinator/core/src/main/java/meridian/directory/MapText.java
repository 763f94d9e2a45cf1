package meridian.directory;

import java.util.List;
import java.util.stream.Collectors;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;

/// Parts of a map as text, for events and listings.
public final class MapText {
  private MapText() {}

  public static String names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
  }

  /// The keys of a shard.
  public static String keys(KeyRange range) {
    if (range.isEmpty()) {
      return "none";
    }
    if (range.start().isEmpty()) {
      return range.end().map(end -> "below " + end).orElse("all");
    }
    return "from " + range.start() + range.end().map(end -> " to below " + end).orElse("");
  }

  /// Which keys go where.
  public static String migration(Migrations.Plan plan) {
    return "%s gives %s its keys %s".formatted(plan.from(), plan.target(), keys(plan.keys()));
  }
}
