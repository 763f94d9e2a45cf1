package meridian.backup.etcd.source;

import dev.meridian.etcd.Event;
import dev.meridian.etcd.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;

/// Turns etcd's watch responses into changes and the ends of revisions. A response may hold many
/// revisions, and a fragment may end within one.
///
/// It uses etcd's periodic progress notifications, but requests none: before 3.4.31 and 3.5.13, the
/// answer can overtake earlier events.
public final class EtcdWatch implements AutoCloseable {
  public sealed interface Step {
    record Change(EtcdEntry entry) implements Step {}

    /// All changes up to and including this revision have been delivered.
    record Complete(long revision) implements Step {}

    /// The watch has ended, possibly within a revision.
    record Broken(String why) implements Step {}
  }

  private final GrpcCall<WatchResponse> call;
  private long complete;

  /// The revision of the latest change.
  private long latest;

  EtcdWatch(GrpcCall<WatchResponse> call, long after) {
    this.call = call;
    this.complete = after;
  }

  /// Returns the steps of the next response, or empty if none arrives in time.
  public Optional<List<Step>> poll(Duration wait) {
    try {
      return call.poll(wait).map(this::steps);
    } catch (CallException failure) {
      if (failure.kind() == CallException.Kind.TOO_LARGE) {
        throw new BackupException(
            ExitCode.DATA,
            "cannot read etcd's changes after revision %d, because %s: copy again with --replace"
                .formatted(complete, failure.getMessage()));
      }
      return Optional.of(List.of(new Step.Broken(String.valueOf(failure.getMessage()))));
    }
  }

  /// Omits all changes up to and including a revision.
  public void skipTo(long revision) {
    complete = Math.max(complete, revision);
  }

  private List<Step> steps(WatchResponse response) {
    if (response.getCanceled()) {
      return List.of(
          new Step.Broken(
              response.getCompactRevision() == 0
                  ? response.getCancelReason()
                  : "compacted at revision " + response.getCompactRevision()));
    }
    List<Step> steps = new ArrayList<>();
    for (Event event : response.getEventsList()) {
      var entry = EtcdEntry.of(event.getKv(), event.getType() == Event.EventType.DELETE);
      if (entry.revision() > latest) {
        complete(latest, steps);
        latest = entry.revision();
      }
      if (entry.revision() > complete) {
        steps.add(new Step.Change(entry));
      }
    }
    if (!response.getFragment()) {
      // With events, the header has the store's revision, which may be ahead of undelivered ones.
      complete(response.getEventsCount() == 0 ? response.getHeader().getRevision() : latest, steps);
    }
    return steps;
  }

  private void complete(long revision, List<Step> steps) {
    if (revision > complete) {
      complete = revision;
      steps.add(new Step.Complete(revision));
    }
  }

  @Override
  public void close() {
    call.close();
  }
}
