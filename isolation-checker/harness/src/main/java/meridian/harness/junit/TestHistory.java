package meridian.harness.junit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.checker.Level;
import meridian.history.Event;
import meridian.history.Names;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Collects the events of one test, and selects the part of them that can be checked.
final class TestHistory {
  private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
  private final Recorder recorder;

  /// The part of a history that can be checked.
  ///
  /// @param excludedKeys keys with unrecorded writers; `events` has no operation on them
  /// @param weakRequests the events in which an application's connection requested less than strict
  ///   serializability
  /// @param replacedLists lists whose reads are left out from their first deletion or overwrite on
  record Checkable(
      List<Event> events,
      SortedSet<String> excludedKeys,
      Set<Event> weakRequests,
      SortedSet<Key> replacedLists) {
    /// Returns the events with their requested level set to `level`, except for those in
    /// `weakRequests`.
    List<Event> requesting(Level level) {
      return events.stream()
          .map(
              event ->
                  weakRequests.contains(event)
                      ? event
                      : copy(event, event.session(), level.label(), event.ops()))
          .toList();
    }
  }

  private record Attempt(Event event, boolean isFromApplication) {
    Stream<Op> onSingleKeys() {
      return event.ops().stream()
          .flatMap(
              op ->
                  switch (op) {
                    case Op.Scan scan -> scan.rows().stream();
                    case Op.DeleteRange _ -> Stream.<Op>empty();
                    case Op.Read _, Op.Write _, Op.ReadList _, Op.Append _ -> Stream.of(op);
                  });
    }

    boolean isWeakRequest() {
      return isFromApplication && isWeak();
    }

    boolean isWeak() {
      return !event.level().equals(Level.STRICT_SERIALIZABLE.label());
    }
  }

  TestHistory(IntSupplier sessions) {
    recorder =
        Recorder.forwardingRanges(sessions, event -> attempts.add(new Attempt(event, false)));
  }

  /// The recorder for the test's `Database` parameters.
  Recorder recorder() {
    return recorder;
  }

  void addFromApplication(Event event) {
    attempts.add(new Attempt(event, true));
  }

  /// Returns the part of the history that can be checked.
  ///
  /// @param startMicros the time at which the store had been emptied, by the recorder's clock
  /// @param emptied the store's timestamp at that point
  Checkable checkable(long startMicros, Timestamp emptied) {
    return select(startMicros, emptied, Set.of(), Attempt::isWeakRequest);
  }

  /// Like [#checkable], but also leaves out all that a missing write may explain: the operations on
  /// `unrecordedKeys`, and what any weak read has seen of an earlier test.
  Checkable beyondDoubt(long startMicros, Timestamp emptied, Set<String> unrecordedKeys) {
    return select(startMicros, emptied, unrecordedKeys, Attempt::isWeak);
  }

  RecordedWrites writes() {
    return new RecordedWrites(attempts.stream().map(Attempt::event).toList());
  }

  private Checkable select(
      long startMicros,
      Timestamp emptied,
      Set<String> unrecordedKeys,
      Predicate<Attempt> mayReadEarlierTest) {
    SortedSet<String> excluded = new TreeSet<>(unrecordedKeys);
    List<Attempt> during = new ArrayList<>();
    List<KeyRange> deletedEarly = new ArrayList<>();
    for (Attempt attempt : List.copyOf(attempts)) {
      Event event = attempt.event();
      if (event.invokeMicros() >= startMicros) {
        during.add(attempt);
      } else if (event.outcome() != Event.Outcome.ABORTED) {
        // This attempt began before the store was emptied, so its writes may or may not remain.
        // Exclude their keys from the check.
        for (Op op : event.ops()) {
          if (op instanceof Op.DeleteRange(KeyRange range)) {
            deletedEarly.add(range);
          } else if (op.isUpdate()) {
            excluded.add(op.key());
          }
        }
      }
    }
    excluded.addAll(keysWithUnrecordedWriters(during, emptied));
    for (KeyRange range : deletedEarly) {
      during.stream()
          .flatMap(Attempt::onSingleKeys)
          .map(Op::key)
          .filter(key -> range.contains(Names.key(key)))
          .forEach(excluded::add);
    }
    var lists = new ListProjection(during.stream().map(Attempt::event).toList());
    List<Event> events = new ArrayList<>();
    Set<Event> weakRequests = new HashSet<>();
    for (Attempt attempt : during) {
      Predicate<Op> isKept =
          op ->
              !excluded.contains(op.key())
                  && !(mayReadEarlierTest.test(attempt) && readsEarlierTest(op, emptied));
      List<Op> ops =
          lists.operationsOf(attempt.event()).stream().flatMap(op -> filter(op, isKept)).toList();
      Event event = copy(attempt.event(), attempt.event().session(), ops);
      events.add(event);
      if (attempt.isWeakRequest()) {
        weakRequests.add(event);
      }
    }
    return new Checkable(events, excluded, weakRequests, lists.partlyChecked());
  }

  /// Removes the single-key operations and scan rows that fail `isKept`. A scan keeps its full
  /// range. The checker does not report a removed row as missing, because the writes of that key
  /// are removed from the history too.
  private static Stream<Op> filter(Op op, Predicate<Op> isKept) {
    return switch (op) {
      case Op.Scan(var range, var rows) ->
          Stream.of(new Op.Scan(range, rows.stream().filter(isKept).toList()));
      case Op.DeleteRange _ -> Stream.of(op);
      case Op.Read _, Op.Write _, Op.ReadList _, Op.Append _ -> Stream.of(op).filter(isKept);
    };
  }

  /// Returns the keys for which a read saw a write that was not recorded. Reads of an aborted
  /// write, or of a wrong value under a recorded version, are left for the checker to report.
  private static Set<String> keysWithUnrecordedWriters(List<Attempt> during, Timestamp emptied) {
    var recorded = new RecordedWrites(during.stream().map(Attempt::event).toList());
    Set<Op> writes =
        during.stream()
            .flatMap(Attempt::onSingleKeys)
            .filter(Op::isUpdate)
            .collect(Collectors.toSet());
    Set<String> keys = new HashSet<>();
    for (Attempt attempt : during) {
      for (Op op : attempt.onSingleKeys().toList()) {
        if (op instanceof Op.Read(var key, var value, var version) && value.isPresent()) {
          var write = new Op.Write(key, value);
          boolean isUnrecorded =
              version
                  .map(at -> at.isAfter(emptied) && !recorded.includeValue(key, value, at))
                  .orElse(attempt.isFromApplication() && !writes.contains(write));
          if (isUnrecorded) {
            keys.add(key);
          }
        }
      }
    }
    return keys;
  }

  private static boolean readsEarlierTest(Op op, Timestamp emptied) {
    return op instanceof Op.Read read
        && read.version().filter(at -> !at.isAfter(emptied)).isPresent();
  }

  static Event copy(Event event, int session, List<Op> ops) {
    return copy(event, session, event.level(), ops);
  }

  private static Event copy(Event event, int session, String level, List<Op> ops) {
    return new Event(
        session,
        event.txn(),
        event.invokeMicros(),
        event.completeMicros(),
        event.outcome(),
        event.ts(),
        level,
        ops);
  }
}
