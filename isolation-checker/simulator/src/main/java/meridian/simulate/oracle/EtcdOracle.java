package meridian.simulate.oracle;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.Event;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseOp;
import dev.meridian.etcd.WatchCreateRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.EtcdSpace;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.rights.Grant;
import meridian.rights.Right;
import meridian.rights.User;

/// Checks the guarantees of etcd's API. Revisions must be unique and follow real time, even across
/// a recovery. Responses and events must match the chosen logs, unless a rebuild came after their
/// request began.
public final class EtcdOracle {
  /// The user for whom servers work on leases (rule X37). It may write the keys up to `l`, and the
  /// other keys stand for those of other users.
  public static final User USER =
      new User(
          "etcd",
          "",
          false,
          IntStream.rangeClosed('a', 'l')
              .mapToObj(key -> new Grant(Right.WRITE, EtcdSpace.stored(new byte[] {(byte) key})))
              .collect(Collectors.toCollection(TreeSet::new)));

  private static final KeyRange KEYS = KeyRange.prefix(EtcdSpace.KEYS);

  /// What had happened when a request began.
  ///
  /// @param seen the highest revision that any client had seen
  /// @param compaction the highest acknowledged compaction
  public record Start(long micros, long seen, long compaction) {}

  private record Answer(Start start, RequestOp request, ResponseOp response, long revision) {}

  /// The events that one watch has received, which must be all up to `through`.
  public final class Watch {
    private final Start start;
    private final KeyRange keys;
    private final long first;
    private final List<Event> events = new ArrayList<>();
    private long through;

    private Watch(Start start, KeyRange keys, long first) {
      this.start = start;
      this.keys = keys;
      this.first = first;
      this.through = first - 1;
    }

    public long through() {
      return through;
    }

    /// Takes the events of one response, which must consist of whole revisions.
    public void received(List<Event> batch) {
      long earliest = batch.getFirst().getKv().getModRevision();
      Invariant.check(earliest > through, "an event of %s follows %s", earliest, through);
      events.addAll(batch);
      progressed(batch.getLast().getKv().getModRevision());
    }

    public void progressed(long revision) {
      through = Math.max(through, revision);
      saw(revision);
    }

    private Optional<String> violation(EtcdModel model) {
      List<Event> expected = model.events(keys, first, through);
      // The previous value may be compacted, so only one that is shown must be right.
      boolean isRight = expected.size() == events.size();
      for (int i = 0; isRight && i < events.size(); i++) {
        Event event = expected.get(i);
        isRight =
            events.get(i).equals(event)
                || events.get(i).equals(event.toBuilder().clearPrevKv().build());
      }
      return isRight
          ? Optional.empty()
          : Optional.of(
              "a watch of %s from %d through %d has received %s instead of %s"
                  .formatted(keys, first, through, events, expected));
    }
  }

  private final VersionOracle versions;
  private final RebuildLosses losses;
  private final LongSupplier nowMicros;
  private final List<Answer> answers = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private final SortedMap<TxnId, TxnPart> prepared = new TreeMap<>();
  private final SortedMap<Timestamp, TxnId> commits = new TreeMap<>();
  private final SortedSet<Long> written = new TreeSet<>();
  private final SequencedSet<ByteString> refused = new LinkedHashSet<>();
  private final SortedMap<Long, Start> revocations = new TreeMap<>();
  private long seen;
  private long compaction;
  private long compactedMicros;

  EtcdOracle(VersionOracle versions, RebuildLosses losses, LongSupplier nowMicros) {
    this.versions = versions;
    this.losses = losses;
    this.nowMicros = nowMicros;
  }

  /// Checks that each commit of etcd's keys has a timestamp of its own, within its lane (rule K20).
  void chosen(Command command) {
    if (command instanceof Command.Prepare vote && writesKeys(vote.part())) {
      prepared.put(vote.part().txn(), vote.part());
    } else if (command instanceof Command.OnePhase commit && writesKeys(commit.part())) {
      committed(commit.part(), commit.ts());
    } else if (command instanceof Command.Decide(TxnId txn, Decision.Commit commit)
        && prepared.containsKey(txn)) {
      committed(prepared.get(txn), commit.ts());
    }
  }

  /// Tests also write these keys natively, and then without a lane.
  private static boolean writesKeys(TxnPart part) {
    return part.lane().isPresent() && Write.anyIn(part.writes(), KEYS);
  }

  private void committed(TxnPart part, Timestamp ts) {
    var lane = part.lane().orElseThrow();
    Invariant.check(
        lane.roundUp(ts).equals(ts) && !lane.endsBefore(ts), "%s is outside of %s", ts, lane);
    TxnId owner = commits.computeIfAbsent(ts, _ -> part.txn());
    Invariant.check(owner.equals(part.txn()), "%s and %s commit at %s", owner, part.txn(), ts);
  }

  /// Whether any request has been answered.
  public boolean isInUse() {
    return seen > 0;
  }

  public Start start() {
    boolean mayBeLost = losses.hasRebuildSince(compactedMicros);
    return new Start(nowMicros.getAsLong(), seen, mayBeLost ? 0 : compaction);
  }

  /// Checks the revision of a response that must cover all that clients had seen (rule K24).
  public void covered(Start start, long revision) {
    Invariant.check(
        revision >= start.seen(), "a response has the revision %s after %s", revision, start);
    saw(revision);
  }

  private void saw(long revision) {
    seen = Math.max(seen, revision);
  }

  public void compacted(Start start, long revision) {
    if (revision > compaction) {
      compaction = revision;
      compactedMicros = start.micros();
    }
  }

  /// Takes the response to a request. A transaction compares the `mod_revision` of single keys, and
  /// names each key once.
  public void answered(Start start, RequestOp request, ResponseOp response, long revision) {
    RangeRequest range = request.getRequestRange();
    if (range.getSerializable()) {
      saw(revision);
    } else {
      covered(start, revision);
    }
    Invariant.check(
        range.getRevision() == 0 || range.getRevision() >= start.compaction(),
        "the revision %s was read after %s",
        range.getRevision(),
        start);
    if (hasWritten(response)) {
      Invariant.check(revision > start.seen(), "a write has got %s after %s", revision, start);
      Invariant.check(written.add(revision), "two writes have the revision %s", revision);
    }
    answers.add(new Answer(start, request, response, revision));
  }

  private static boolean hasWritten(ResponseOp response) {
    return response.hasResponsePut()
        || response.getResponseDeleteRange().getDeleted() > 0
        || response.getResponseTxn().getResponsesList().stream().anyMatch(EtcdOracle::hasWritten);
  }

  /// Takes a put that was reported as failed. No other put may have its value.
  public void refused(PutRequest put) {
    refused.add(put.getValue());
  }

  /// Takes a watch whose creation was answered with a revision.
  public Watch watching(Start start, WatchCreateRequest request, long revision) {
    if (request.getStartRevision() == 0) {
      covered(start, revision);
    }
    long first = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    var watch = new Watch(start, EtcdModel.range(request.getKey(), request.getRangeEnd()), first);
    watches.add(watch);
    return watch;
  }

  Optional<String> violation() {
    if (answers.isEmpty() && watches.isEmpty()) {
      return Optional.empty();
    }
    var model = new EtcdModel(versions);
    return Stream.concat(
            answers.stream()
                .filter(answer -> isDetermined(answer.start(), answer.revision()))
                .map(answer -> violation(answer, model)),
            watches.stream()
                .filter(watch -> isDetermined(watch.start, watch.first - 1))
                .map(watch -> watch.violation(model)))
        .flatMap(Optional::stream)
        .findFirst()
        .or(() -> refusedCommit(model))
        .or(() -> forbiddenRevocation(model));
  }

  /// Records that a server has revoked a lease for the [#USER].
  public void revoked(Start start, long revision) {
    revocations.put(revision, start);
  }

  /// Checks that a lease which nobody has revoked has had its time to live (rule X31).
  ///
  /// @param renewed the start of its grant, or of its latest successful renewal
  public void expired(Start renewed, long ttlSeconds) {
    long micros = nowMicros.getAsLong() - renewed.micros();
    Invariant.check(
        micros >= 1_000_000 * ttlSeconds || losses.hasRebuildSince(renewed.micros()),
        "a lease of %s seconds has ended after %s microseconds",
        ttlSeconds,
        micros);
  }

  private Optional<String> forbiddenRevocation(EtcdModel model) {
    return revocations.entrySet().stream()
        .filter(one -> isDetermined(one.getValue(), one.getKey()))
        .flatMap(one -> model.events(KEYS, one.getKey(), one.getKey()).stream())
        .filter(event -> !USER.may(Right.WRITE, KeyRange.point(stored(event.getKv().getKey()))))
        .findFirst()
        .map(event -> "a revocation has exceeded its user's rights: " + event);
  }

  private Optional<String> refusedCommit(EtcdModel model) {
    return model.events(KEYS, 0, Long.MAX_VALUE).stream()
        .map(Event::getKv)
        .filter(pair -> refused.contains(pair.getValue()))
        .findFirst()
        .map(pair -> "%s was reported as failed, but has committed".formatted(pair));
  }

  /// Whether the logs still show what a request has seen.
  private boolean isDetermined(Start start, long revision) {
    Timestamp before = EtcdSpace.timestamp(revision - 1);
    return !losses.hasRebuildSince(start.micros())
        && versions.within(KEYS).keySet().stream()
            .noneMatch(key -> versions.isUnknown(key, before));
  }

  private static Optional<String> violation(Answer answer, EtcdModel model) {
    boolean hasWritten = hasWritten(answer.response());
    long asked = answer.request().getRequestRange().getRevision();
    long read = asked > 0 ? asked : answer.revision() - (hasWritten ? 1 : 0);
    NavigableMap<Key, Optional<ByteString>> writes = new TreeMap<>();
    boolean isRight = matches(answer.request(), answer.response(), model, read, writes);
    NavigableMap<Key, Optional<ByteString>> logged = new TreeMap<>();
    if (hasWritten) {
      for (Event event : model.events(KEYS, answer.revision(), answer.revision())) {
        logged.put(
            stored(event.getKv().getKey()),
            Optional.of(event.getKv().getValue())
                .filter(_ -> event.getType() == Event.EventType.PUT));
      }
    }
    return isRight && writes.equals(logged)
        ? Optional.empty()
        : Optional.of(
            "%s does not fit the state %s and the changes %s"
                .formatted(answer, model.asOf(KEYS, read), logged));
  }

  /// Whether a response is right for the state at a revision. Collects the request's writes.
  private static boolean matches(
      RequestOp request,
      ResponseOp response,
      EtcdModel model,
      long revision,
      NavigableMap<Key, Optional<ByteString>> writes) {
    return switch (request.getRequestCase()) {
      case REQUEST_RANGE -> {
        RangeRequest range = request.getRequestRange();
        List<KeyValue> all =
            model.asOf(EtcdModel.range(range.getKey(), range.getRangeEnd()), revision);
        long limit = range.getLimit() == 0 ? all.size() : range.getLimit();
        yield response.getResponseRange().getCount() == all.size()
            && response.getResponseRange().getKvsList().equals(all.stream().limit(limit).toList());
      }
      case REQUEST_PUT -> {
        PutRequest put = request.getRequestPut();
        writes.put(stored(put.getKey()), Optional.of(put.getValue()));
        yield !put.getPrevKv()
            || response.getResponsePut().getPrevKv().equals(pair(model, put.getKey(), revision));
      }
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = request.getRequestDeleteRange();
        List<KeyValue> all =
            model.asOf(EtcdModel.range(delete.getKey(), delete.getRangeEnd()), revision);
        all.forEach(pair -> writes.put(stored(pair.getKey()), Optional.empty()));
        yield response.getResponseDeleteRange().getDeleted() == all.size();
      }
      case REQUEST_TXN -> {
        boolean holds = true;
        for (Compare compare : request.getRequestTxn().getCompareList()) {
          holds &=
              pair(model, compare.getKey(), revision).getModRevision() == compare.getModRevision();
        }
        List<RequestOp> branch =
            holds
                ? request.getRequestTxn().getSuccessList()
                : request.getRequestTxn().getFailureList();
        List<ResponseOp> responses = response.getResponseTxn().getResponsesList();
        boolean isRight =
            response.getResponseTxn().getSucceeded() == holds && responses.size() == branch.size();
        for (int i = 0; isRight && i < branch.size(); i++) {
          isRight = matches(branch.get(i), responses.get(i), model, revision, writes);
        }
        yield isRight;
      }
      case REQUEST_NOT_SET -> false;
    };
  }

  private static KeyValue pair(EtcdModel model, ByteString key, long revision) {
    return model.asOf(KeyRange.point(stored(key)), revision).stream()
        .findFirst()
        .orElse(KeyValue.getDefaultInstance());
  }

  private static Key stored(ByteString key) {
    return EtcdSpace.stored(key.toByteArray());
  }
}
