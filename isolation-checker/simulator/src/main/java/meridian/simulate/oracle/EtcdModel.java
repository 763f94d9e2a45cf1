package meridian.simulate.oracle;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The history of etcd's keys according to the chosen logs. It counts versions and creations
/// itself, unless a rebuild may have lost some of them.
final class EtcdModel {
  /// The events of each key, by revision.
  private final NavigableMap<Key, NavigableMap<Long, Event>> events = new TreeMap<>();

  EtcdModel(VersionOracle versions) {
    versions
        .within(KeyRange.prefix(EtcdSpace.KEYS))
        .forEach((key, rows) -> events.put(key, eventsOf(key, rows, !versions.hasRebuild())));
  }

  private static NavigableMap<Long, Event> eventsOf(
      Key stored, NavigableMap<Timestamp, Optional<Value>> rows, boolean isComplete) {
    NavigableMap<Long, Event> all = new TreeMap<>();
    Optional<KeyValue> previous = Optional.empty();
    for (Map.Entry<Timestamp, Optional<Value>> row : rows.entrySet()) {
      long revision = EtcdSpace.revision(row.getKey());
      var event = Event.newBuilder();
      previous.ifPresent(event::setPrevKv);
      KeyValue.Builder pair =
          event
              .getKvBuilder()
              .setKey(ByteString.copyFrom(EtcdSpace.visible(stored)))
              .setModRevision(revision);
      if (row.getValue().isPresent()) {
        EtcdValue value = EtcdValue.decode(row.getValue().get()).committedAt(row.getKey());
        pair.setValue(ByteString.copyFrom(value.data()))
            .setLease(value.lease())
            .setVersion(isComplete ? 1 + event.getPrevKv().getVersion() : value.version())
            .setCreateRevision(
                isComplete
                    ? previous.map(KeyValue::getCreateRevision).orElse(revision)
                    : value.createRevision());
      } else {
        event.setType(Event.EventType.DELETE);
      }
      all.put(revision, event.build());
      previous = row.getValue().map(_ -> pair.build());
    }
    return all;
  }

  /// Returns the stored keys of a request's key and range end.
  static KeyRange range(ByteString key, ByteString end) {
    Key start = EtcdSpace.stored(key.toByteArray());
    return end.isEmpty()
        ? KeyRange.point(start)
        : KeyRange.of(start, EtcdSpace.stored(end.toByteArray()));
  }

  List<KeyValue> asOf(KeyRange keys, long revision) {
    return within(keys).values().stream()
        .flatMap(all -> Optional.ofNullable(all.floorEntry(revision)).stream())
        .map(Map.Entry::getValue)
        .filter(event -> event.getType() == Event.EventType.PUT)
        .map(Event::getKv)
        .toList();
  }

  /// Returns the events of the revisions from `first` through `last`, in that order, and then in
  /// key order.
  List<Event> events(KeyRange keys, long first, long last) {
    List<Event> found = new ArrayList<>();
    if (first <= last) {
      within(keys)
          .values()
          .forEach(all -> found.addAll(all.subMap(first, true, last, true).values()));
    }
    found.sort(Comparator.comparingLong(event -> event.getKv().getModRevision()));
    return found;
  }

  private Map<Key, NavigableMap<Long, Event>> within(KeyRange keys) {
    return events.subMap(keys.start(), keys.end().orElseThrow());
  }
}
