package meridian.gateway.etcd.watch;

import dev.meridian.etcd.Event;
import dev.meridian.etcd.WatchCreateRequest;
import dev.meridian.etcd.WatchCreateRequest.FilterType;
import java.util.List;
import java.util.Optional;

/// One of a stream's watches.
final class Subscriber {
  final WatchStream stream;
  final long id;
  final Feed.Scope scope;
  final boolean acceptsFragments;
  final boolean wantsNotifications;
  private final boolean omitsPuts;
  private final boolean omitsDeletions;

  /// The revision before the first that it may receive.
  final long after;

  /// The revision up to which all its events have been sent.
  long cursor;

  /// Whether it has been sent an event since the last round of progress notifications.
  boolean hasRecentEvents;

  /// Empty while it waits for its stream.
  Optional<Feed> feed = Optional.empty();

  Subscriber(
      WatchStream stream, long id, Feed.Scope scope, WatchCreateRequest request, long after) {
    this.stream = stream;
    this.id = id;
    this.scope = scope;
    this.acceptsFragments = request.getFragment();
    this.wantsNotifications = request.getProgressNotify();
    this.omitsPuts = request.getFiltersList().contains(FilterType.NOPUT);
    this.omitsDeletions = request.getFiltersList().contains(FilterType.NODELETE);
    this.after = after;
    this.cursor = after;
  }

  /// Returns the events of a commit that it has yet to receive.
  List<Event> select(Commit commit) {
    if (commit.revision() <= cursor) {
      return List.of();
    }
    return omitsPuts || omitsDeletions
        ? commit.events().stream().filter(this::passesFilters).toList()
        : commit.events();
  }

  private boolean passesFilters(Event event) {
    return event.getType() == Event.EventType.DELETE ? !omitsDeletions : !omitsPuts;
  }
}
