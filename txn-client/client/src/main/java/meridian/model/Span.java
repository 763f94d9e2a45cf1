package meridian.model;

import java.util.ArrayList;
import java.util.List;

/// An interval in the timeline of a transaction. It never contains keys or values.
///
/// @param depth the nesting level: a span is part of the closest preceding span of lower depth
/// @param name what happened
/// @param node the server on which it happened, or empty for the client
/// @param region that server's region, or empty if it is unknown
/// @param startMicros the time since the start of the timeline
/// @param durationMicros how long it took
public record Span(
    int depth, String name, String node, String region, long startMicros, long durationMicros) {
  /// Returns this span followed by a timeline that another process recorded during it. That
  /// timeline is centered, which assumes equal network delays and needs no synchronized clocks.
  public List<Span> enclosing(List<Span> remote) {
    long remoteMicros =
        remote.stream().mapToLong(span -> span.startMicros + span.durationMicros).max().orElse(0);
    long shift = startMicros + Math.max(0, durationMicros - remoteMicros) / 2;
    List<Span> all = new ArrayList<>(List.of(this));
    for (Span span : remote) {
      all.add(
          new Span(
              depth + 1 + span.depth,
              span.name,
              span.node,
              span.region,
              shift + span.startMicros,
              span.durationMicros));
    }
    return all;
  }
}
