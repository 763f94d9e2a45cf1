package meridian.revision;

import static meridian.revision.Steps.ok;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.revision.RevisionedSession.Space;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Moment;
import meridian.txn.Session;

/// Reads the keys of all linearizable gets of a round with one request, since they have the same
/// snapshot (rule K41). If that request fails or is late, each get reads the snapshot alone.
/// Otherwise one forbidden key or stalled shard would stop the others.
final class SharedGets {
  private static final int KEYS_MAX = 256;

  /// Limits the rows of a batch, which count against no caller's memory yet.
  private static final long BYTES_MAX = Limits.PORTABLE_VALUE_BYTES_MAX;

  /// A batch is given up after one to two such periods.
  private static final long PATIENCE_MICROS = 100_000;

  private record Member(int keyCount, RevisionedCall<List<Optional<Entry>>> call) {}

  private final RevisionedSession revisions;
  private final Session session;

  /// The batch whose round has not begun.
  private Optional<Batch> open = Optional.empty();

  /// The batches that wait for their rows, oldest first.
  private final SequencedSet<Batch> reading = new LinkedHashSet<>();

  private boolean isReviewScheduled;

  SharedGets(RevisionedSession revisions, Session session) {
    this.revisions = revisions;
    this.session = session;
  }

  /// @param call reads these keys, and nothing else
  void add(List<Key> keys, RevisionedCall<List<Optional<Entry>>> call) {
    Batch batch = open.filter(last -> last.keys.size() < KEYS_MAX).orElseGet(Batch::new);
    open = Optional.of(batch);
    batch.keys.addAll(keys);
    batch.members.add(new Member(keys.size(), call));
    if (batch.members.size() == 1) {
      revisions.withMark(
          (mark, done) -> mark.current(batch::close, done), batch::fail, batch::read);
    }
  }

  private void scheduleReview() {
    if (!isReviewScheduled && !reading.isEmpty()) {
      isReviewScheduled = true;
      session.after(PATIENCE_MICROS, this::review);
    }
  }

  private void review() {
    isReviewScheduled = false;
    while (!reading.isEmpty() && reading.getFirst().lateMicros <= session.nowMicros()) {
      reading.removeFirst().separately.run();
    }
    scheduleReview();
  }

  private final class Batch {
    /// The keys of the members, in their order.
    final List<Key> keys = new ArrayList<>();

    final List<Member> members = new ArrayList<>();
    Runnable separately = () -> {};
    long lateMicros;

    /// A later get needs a later round (rule K24).
    void close() {
      open = open.filter(batch -> !batch.equals(this));
    }

    void fail(CallbackResult<AtRevision<List<Optional<Entry>>>> failure) {
      close();
      members.forEach(member -> member.call().end(failure));
    }

    void read(Space space, Timestamp mark) {
      separately = () -> members.forEach(member -> member.call().read(space, mark));
      if (members.size() == 1) {
        separately.run();
        return;
      }
      long revision = EtcdSpace.revision(mark);
      lateMicros = session.nowMicros() + PATIENCE_MICROS;
      reading.add(this);
      scheduleReview();
      Steps.<List<Optional<Entry>>>transact(
          session,
          new CausalContext(SharedGets::requireRoom),
          Steps.OPTIONS.readingAsOf(new Moment.Exactly(EtcdSpace.timestamp(revision))).atMost(1),
          (attempt, found) -> attempt.getAll(keys, found),
          result -> onRead(revision, result));
    }

    private void onRead(long revision, CallbackResult<List<Optional<Entry>>> result) {
      if (!reading.remove(this)) {
        return;
      }
      if (!(result instanceof CallbackResult.Ok<List<Optional<Entry>>>(var rows))) {
        separately.run();
        return;
      }
      int next = 0;
      for (Member member : members) {
        List<Optional<Entry>> own = rows.subList(next, next + member.keyCount());
        next += member.keyCount();
        member.call().end(ok(new AtRevision<>(revision, own, false)));
      }
    }
  }

  private static void requireRoom(long bytes) {
    if (bytes > BYTES_MAX) {
      throw new InvalidRequest("the rows are too large to be read together");
    }
  }
}
