package meridian.harness.etcd;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.checker.Level;
import meridian.harness.etcd.EtcdHistory.Answer;
import meridian.harness.etcd.EtcdHistory.Delivery;
import meridian.harness.etcd.EtcdHistory.Entry;
import meridian.harness.etcd.EtcdHistory.Event;
import meridian.harness.etcd.EtcdHistory.Guard;
import meridian.harness.etcd.EtcdHistory.Lease;
import meridian.harness.etcd.EtcdHistory.Read;
import meridian.harness.etcd.EtcdHistory.Request;
import meridian.harness.etcd.EtcdHistory.Watch;
import meridian.harness.etcd.EtcdHistory.Write;
import meridian.harness.workload.Findings;

/// Checks a history against etcd's guarantees, without assuming that revisions are consecutive.
///
/// The events of all watches together form a log. Each watch must have delivered a gapless part of
/// it. A model replays the log, and each revision must be exactly one request or the end of whole
/// leases. All answers must agree with the model, and their revisions with real time.
final class HistoryCheck {
  /// The largest difference between two clocks that the nemesis `clock` causes.
  private static final long CLOCK_ERROR_NANOS = Duration.ofSeconds(1).toNanos();

  private final EtcdHistory history;
  private final Findings findings;
  private final NavigableMap<Long, NavigableMap<String, Event>> log = new TreeMap<>();

  /// When each revision of the log was first delivered.
  private final Map<Long, Long> seenNanos = new HashMap<>();

  private final Map<String, Write> writesByValue = new HashMap<>();
  private final Map<Long, Lease> leasesById = new HashMap<>();
  private final Map<String, Long> revisionsByValue = new HashMap<>();
  private final NavigableMap<String, Entry> model = new TreeMap<>();

  /// The log is complete up to this revision.
  private long covered;

  /// A comparison with the model at a revision.
  private record Probe(long revision, Runnable check) {}

  /// An operation whose revision must not be below any that was known when it began.
  private record Call(long begunNanos, Answer answer, boolean isWrite) {}

  private HistoryCheck(EtcdHistory history, Findings findings) {
    this.history = history;
    this.findings = findings;
  }

  static void run(EtcdHistory history, Findings findings) {
    var check = new HistoryCheck(history, findings);
    history.writes().forEach(write -> check.writesByValue.put(write.request().value(), write));
    history.leases().forEach(lease -> check.leasesById.put(lease.id(), lease));
    history.watches().forEach(check::addToLog);
    history.watches().forEach(check::checkWatch);
    check.replay();
    check.checkAcknowledgedWrites();
    check.checkRealTime();
  }

  private void addToLog(Watch watch) {
    for (Delivery delivery : watch.deliveries()) {
      covered = Math.max(covered, delivery.through());
      for (Event event : delivery.events()) {
        Event known =
            log.computeIfAbsent(event.revision(), _ -> new TreeMap<>())
                .putIfAbsent(event.key(), event);
        if (known != null && !known.equals(event)) {
          fail("two watches disagree: %s and %s", known, event);
        }
        seenNanos.merge(event.revision(), delivery.nanos(), Math::min);
      }
    }
  }

  private void checkWatch(Watch watch) {
    long through = watch.start() - 1;
    for (Delivery delivery : watch.deliveries()) {
      long last = through;
      for (Event event : delivery.events()) {
        if (event.revision() <= through || event.revision() < last) {
          fail("a watch delivered revision %d after revision %d", event.revision(), last);
          return;
        }
        last = event.revision();
      }
      long next = Math.max(through, delivery.through());
      List<Event> due =
          log.subMap(through, false, next, true).values().stream()
              .flatMap(revision -> revision.values().stream())
              .toList();
      if (due.size() != delivery.events().size() || !delivery.events().containsAll(due)) {
        fail(
            "a watch went from revision %d to %d with the events %s instead of %s",
            through, next, delivery.events(), due);
        return;
      }
      through = next;
    }
  }

  private void replay() {
    Queue<Probe> probes = probes();
    log.forEach(
        (revision, events) -> {
          while (!probes.isEmpty() && probes.element().revision() < revision) {
            probes.remove().check().run();
          }
          List<Event> due = expected(revision, events);
          if (!due.equals(List.copyOf(events.values()))) {
            fail("revision %d has the events %s instead of %s", revision, events.values(), due);
          }
          events.forEach((key, event) -> model.compute(key, (_, _) -> event.after().orElse(null)));
        });
    probes.forEach(probe -> probe.check().run());
  }

  private Queue<Probe> probes() {
    List<Probe> probes = new ArrayList<>();
    history.reads().forEach(read -> probes.add(new Probe(read.revision(), () -> checkRead(read))));
    for (Write write : history.writes()) {
      if (write.isRefused()) {
        long revision = write.answer().orElseThrow().revision();
        probes.add(new Probe(revision, () -> checkRefusal(write.request(), revision)));
      }
    }
    probes.removeIf(probe -> probe.revision() > covered);
    probes.sort(Comparator.comparingLong(Probe::revision));
    return new ArrayDeque<>(probes);
  }

  private void checkRead(Read read) {
    if (!read.entries().equals(List.copyOf(model.values()))) {
      fail(
          "a read at revision %d returned %s instead of %s",
          read.revision(), read.entries(), model.values());
    }
  }

  private void checkRefusal(Request request, long revision) {
    if (holds(request.guard())) {
      fail("%s was refused at revision %d, where its condition holds", request, revision);
    }
  }

  private boolean holds(Optional<Guard> condition) {
    return condition.stream()
        .allMatch(guard -> guard.modified() == stored(guard.key()).map(Entry::modified).orElse(0L));
  }

  private Optional<Entry> stored(String key) {
    return Optional.ofNullable(model.get(key));
  }

  /// Identifies the cause of a revision, and returns the events that this cause must have.
  private List<Event> expected(long revision, NavigableMap<String, Event> events) {
    Optional<Entry> put = events.values().stream().flatMap(one -> one.after().stream()).findFirst();
    if (put.isEmpty()) {
      // Unlike etcd, the gateway may end several leases in one revision.
      return events.keySet().stream()
          .flatMap(key -> stored(key).map(Entry::lease).stream())
          .distinct()
          .flatMap(lease -> endOfLease(revision, lease).stream())
          .sorted(Comparator.comparing(Event::key))
          .toList();
    }
    Write write = writesByValue.get(put.get().value());
    if (write == null || write.isRefused()) {
      return List.of();
    }
    Request request = write.request();
    Long earlier = revisionsByValue.put(request.value(), revision);
    if (earlier != null) {
      fail("%s took effect twice, at the revisions %d and %d", request, earlier, revision);
    }
    if (!holds(request.guard())) {
      fail("%s took effect at revision %d, where its condition is false", request, revision);
    }
    var keys = new TreeSet<>(request.puts());
    request.deletes().stream().filter(model::containsKey).forEach(keys::add);
    return keys.stream().map(key -> effect(request, key, revision)).toList();
  }

  private Event effect(Request request, String key, long revision) {
    Optional<Entry> before = stored(key);
    var after =
        new Entry(
            key,
            request.value(),
            before.map(Entry::created).orElse(revision),
            revision,
            before.map(Entry::version).orElse(0L) + 1,
            request.lease());
    return new Event(
        revision, key, before, Optional.of(after).filter(_ -> request.puts().contains(key)));
  }

  private List<Event> endOfLease(long revision, long id) {
    Lease lease = leasesById.get(id);
    if (lease == null) {
      return List.of();
    }
    // The keys were deleted before anybody saw it, so this errs only in the cluster's favour.
    long seen = seenNanos.getOrDefault(revision, Long.MAX_VALUE);
    long earlyNanos = lease.renewedNanos() + lease.ttlNanos() - seen;
    if (earlyNanos > CLOCK_ERROR_NANOS && lease.revokedNanos().orElse(Long.MAX_VALUE) > seen) {
      fail(
          "lease %x lost its keys at revision %d, %d ms before it was due",
          id, revision, Duration.ofNanos(earlyNanos).toMillis());
    }
    return model.values().stream()
        .filter(entry -> entry.lease() == id)
        .map(entry -> new Event(revision, entry.key(), Optional.of(entry), Optional.empty()))
        .toList();
  }

  private void checkAcknowledgedWrites() {
    Map<Long, Request> byRevision = new HashMap<>();
    for (Write write : history.writes()) {
      if (write.isRefused() || write.answer().isEmpty()) {
        continue;
      }
      long revision = write.answer().get().revision();
      Request other = byRevision.put(revision, write.request());
      if (other != null) {
        fail("%s and %s share revision %d", other, write.request(), revision);
      } else if (revision > covered) {
        findings.unknown("no watch has reached the last writes");
      } else if (revisionsByValue.getOrDefault(write.request().value(), 0L) != revision) {
        fail("%s was acknowledged with revision %d, which lacks it", write.request(), revision);
      }
    }
  }

  private void checkRealTime() {
    List<Call> calls = new ArrayList<>();
    history.reads().forEach(read -> calls.add(new Call(read.begunNanos(), read.answer(), false)));
    for (Write write : history.writes()) {
      // An unanswered write is ordered too, if the log shows its revision.
      write
          .answer()
          .or(
              () ->
                  Optional.ofNullable(revisionsByValue.get(write.request().value()))
                      .map(revision -> new Answer(revision, Long.MAX_VALUE)))
          .ifPresent(answer -> calls.add(new Call(write.begunNanos(), answer, !write.isRefused())));
    }
    List<Answer> known = new ArrayList<>(calls.stream().map(Call::answer).toList());
    history.watches().stream()
        .flatMap(watch -> watch.deliveries().stream())
        .forEach(delivery -> known.add(new Answer(delivery.through(), delivery.nanos())));
    known.sort(Comparator.comparingLong(Answer::nanos));
    calls.sort(Comparator.comparingLong(Call::begunNanos));

    Queue<Answer> unseen = new ArrayDeque<>(known);
    long highest = 0;
    for (Call call : calls) {
      while (!unseen.isEmpty() && unseen.element().nanos() < call.begunNanos()) {
        highest = Math.max(highest, unseen.remove().revision());
      }
      if (call.answer().revision() < highest + (call.isWrite() ? 1 : 0)) {
        fail(
            "a %s got revision %d, although it began after a client had seen revision %d",
            call.isWrite() ? "write" : "read", call.answer().revision(), highest);
      }
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void fail(String format, Object... arguments) {
    findings.add(Level.READ_COMMITTED, format.formatted(arguments));
  }
}
