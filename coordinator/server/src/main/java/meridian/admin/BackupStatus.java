package meridian.admin;

import java.util.Comparator;
import java.util.List;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// A continuous backup of all keys. The cluster knows it by its change feed, which a backup
/// advances only once the changes are stored.
///
/// @param restorableMillis the newest time that it can restore
/// @param expiresMillis when the cluster stops retaining the changes that it lacks
public record BackupStatus(String feed, long restorableMillis, long ageMillis, long expiresMillis) {
  /// Selects the backups among all feeds, the newest first.
  public static List<BackupStatus> of(List<ChangeFeed> feeds, Timestamp now) {
    return feeds.stream()
        .filter(
            feed ->
                feed.name().matches("backup-\\p{XDigit}{12}(-\\d+)?")
                    && feed.keys().equals(KeyRange.ALL))
        .map(
            feed -> {
              long millis = feed.position().millis() - 1; // the last millisecond may be incomplete
              return new BackupStatus(
                  feed.name(),
                  millis,
                  Math.max(0, now.millis() - millis),
                  millis + feed.keepMillis());
            })
        .sorted(Comparator.comparingLong(BackupStatus::restorableMillis).reversed())
        .toList();
  }
}
