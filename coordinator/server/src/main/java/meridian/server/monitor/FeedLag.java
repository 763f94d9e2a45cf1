package meridian.server.monitor;

import java.util.List;
import meridian.control.FeedSync;

/// How far the reader of a change feed is behind.
///
/// @param keepMillis the lag beyond which the feed expires
public record FeedLag(String feed, long millis, long keepMillis) {
  /// Returns each feed's lag at the time when this server cached the feeds' positions. Measuring
  /// against the current time would overstate the lag of a reader that has advanced since.
  public static List<FeedLag> of(FeedSync sync) {
    long asOfMillis = sync.current().asOf().millis();
    return sync.all().stream()
        .map(
            feed ->
                new FeedLag(
                    feed.name(),
                    Math.max(0, asOfMillis - feed.position().millis()),
                    feed.keepMillis()))
        .toList();
  }
}
