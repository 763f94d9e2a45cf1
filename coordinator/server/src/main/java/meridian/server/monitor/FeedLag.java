package meridian.server.monitor;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.control.FeedSync;

/// How far the reader of a change feed is behind.
///
/// @param keepMillis the lag beyond which the feed expires
public record FeedLag(String feed, long millis, long keepMillis) {
  private static final Pattern BACKUP_FAILURE =
      Pattern.compile("^backup-\\p{XDigit}{12}-failed-([a-z]+)$");

  /// Returns the failed task of the backup service, if this feed only marks that failure.
  public Optional<String> failedBackupTask() {
    return BACKUP_FAILURE.matcher(feed).results().findFirst().map(match -> match.group(1));
  }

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
