package meridian.harness.junit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.history.Event;
import meridian.history.Names;
import meridian.history.Op;
import meridian.model.Change;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Tells which of the store's changes a history accounts for. The writes of aborted attempts count
/// too: if the store has applied one, that is a violation and not a gap in the history.
final class RecordedWrites {
  private record Version(String key, Timestamp ts) {}

  private record RangeDeletion(KeyRange range, Optional<Timestamp> ts) {}

  private final Set<Version> versions = new HashSet<>();
  private final Set<Op.Write> withoutTimestamp = new HashSet<>();

  /// Lists with an append of unknown timestamp, which may explain any of their values.
  private final Set<String> lists = new HashSet<>();

  private final List<RangeDeletion> rangeDeletions = new ArrayList<>();

  RecordedWrites(List<Event> events) {
    events.forEach(event -> event.ops().forEach(op -> add(op, event.ts())));
  }

  boolean include(Change change) {
    String key = Names.of(change.key());
    Optional<String> value = change.value().map(bytes -> Names.of(bytes.unsafeBytes()));
    return includeValue(key, value, change.timestamp())
        || lists.contains(key)
        || (change.isDeletion() && rangeDeletions.stream().anyMatch(one -> explains(one, change)));
  }

  /// Returns whether a recorded write of this single key may have stored a value at a timestamp.
  boolean includeValue(String key, Optional<String> value, Timestamp ts) {
    return versions.contains(new Version(key, ts))
        || withoutTimestamp.contains(new Op.Write(key, value));
  }

  private void add(Op op, Optional<Timestamp> ts) {
    switch (op) {
      case Op.Write write ->
          ts.ifPresentOrElse(
              at -> versions.add(new Version(op.key(), at)), () -> withoutTimestamp.add(write));
      case Op.Append _ ->
          ts.ifPresentOrElse(
              at -> versions.add(new Version(op.key(), at)), () -> lists.add(op.key()));
      case Op.DeleteRange(KeyRange range) -> rangeDeletions.add(new RangeDeletion(range, ts));
      case Op.Read _, Op.ReadList _, Op.Scan _ -> {}
    }
  }

  private static boolean explains(RangeDeletion deletion, Change change) {
    return deletion.range.contains(change.key())
        && deletion.ts.map(change.timestamp()::equals).orElse(true);
  }
}
