package meridian.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import meridian.history.Event;
import meridian.history.Names;
import meridian.history.Op;
import meridian.history.Recorder;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;

/// Records the transactions of a database's threads as sequential history sessions. A session
/// serves one transaction at a time. It is never reused after an unknown outcome, because that
/// transaction may still commit concurrently with its successors.
final class HistoryRecording {
  private final Recorder recorder;
  private final ReentrantLock lock = new ReentrantLock();
  private final TreeSet<Integer> idle = new TreeSet<>();

  private final UnresolvedPrograms unknownPrograms;

  HistoryRecording(Recorder recorder) {
    this(recorder, new UnresolvedPrograms());
  }

  private HistoryRecording(Recorder recorder, UnresolvedPrograms unknownPrograms) {
    this.recorder = recorder;
    this.unknownPrograms = unknownPrograms;
  }

  /// Returns a recording with the same recorder but separate history sessions.
  HistoryRecording withSeparateSessions() {
    return new HistoryRecording(recorder, unknownPrograms);
  }

  UnresolvedPrograms unknownPrograms() {
    return unknownPrograms;
  }

  /// Reserves a history session. Call this before the transaction begins. The transaction may read
  /// a snapshot taken at its start, and a session reserved later could already contain commits
  /// newer than that snapshot. A checker would then report a violation of session order.
  ReservedSession lease() {
    lock.lock();
    try {
      Integer session = idle.pollFirst();
      return new ReservedSession(session == null ? recorder.newSession() : session);
    } finally {
      lock.unlock();
    }
  }

  /// A history session reserved for one transaction.
  final class ReservedSession {
    private final int session;

    private ReservedSession(int session) {
      this.session = session;
    }

    /// Starts to record an attempt that begins now.
    AttemptJournal begin(TxnOptions how, boolean isOnLearner) {
      return new AttemptJournal(
          session, isOnLearner ? Isolation.SERIALIZABLE.label() : how.level());
    }

    /// Releases the session for reuse. Must not be called after an unknown outcome.
    void release() {
      lock.lock();
      try {
        idle.add(session);
      } finally {
        lock.unlock();
      }
    }
  }

  /// The recorded operations of one attempt.
  final class AttemptJournal {
    private final int session;
    private String level;
    private final long invokedMicros = Recorder.nowMicros();
    private final List<Op> ops = new ArrayList<>();
    private final SortedSet<Key> expiring = new TreeSet<>();

    private AttemptJournal(int session, String level) {
      this.session = session;
      this.level = level;
    }

    void add(Op op) {
      ops.add(op);
    }

    /// Notes a write with a deadline or a lease.
    void mayExpire(Key key) {
      expiring.add(key);
    }

    boolean recordsRanges() {
      return recorder.recordsRanges();
    }

    int size() {
      return ops.size();
    }

    /// Discards the operations of a statement that runs again.
    void truncate(int size) {
      ops.subList(size, ops.size()).clear();
    }

    /// Notes that the commit does not validate all reads.
    void weakenToReadCommitted() {
      level = Isolation.READ_COMMITTED.label();
    }

    /// Discards the writes that were rolled back, and the reads of those writes.
    void forgetWrites(int since) {
      List<Op> later = ops.subList(since, ops.size());
      List<Op> reads = RolledBackWriteFilter.removeFrom(later);
      later.clear();
      ops.addAll(reads);
    }

    /// Records the attempt with its outcome and completion time.
    void end(TxnId txn, TxnEnd end, long completedMicros) {
      switch (end) {
        case TxnEnd.Committed(var ts) ->
            write(txn, Event.Outcome.COMMITTED, completedMicros, ts, ops);
        case TxnEnd.Aborted aborted ->
            write(txn, Event.Outcome.ABORTED, completedMicros, Optional.empty(), ops);
        case TxnEnd.Unknown unknown ->
            recorder.record(
                new Event(
                    session,
                    txn,
                    invokedMicros,
                    OptionalLong.empty(),
                    Event.Outcome.UNKNOWN,
                    Optional.empty(),
                    level,
                    ops));
        case TxnEnd.Failed failed ->
            write(
                txn,
                Event.Outcome.COMMITTED,
                completedMicros,
                Optional.empty(),
                RolledBackWriteFilter.removeFrom(ops));
      }
      if (end instanceof TxnEnd.Committed || end instanceof TxnEnd.Unknown) {
        expiring.forEach(this::recordExpiry);
      }
    }

    /// Records a key's expiry as a deletion with an unknown outcome. The cluster deletes an expired
    /// key in a transaction that no client sees, at any later time or not at all.
    private void recordExpiry(Key key) {
      int own = recorder.newSession();
      recorder.record(
          new Event(
              own,
              new TxnId(Timestamp.ZERO, own, 0, 0),
              invokedMicros,
              OptionalLong.empty(),
              Event.Outcome.UNKNOWN,
              Optional.empty(),
              level,
              List.of(new Op.Write(Names.of(key), Optional.empty()))));
    }

    private void write(
        TxnId txn,
        Event.Outcome outcome,
        long completedMicros,
        Optional<Timestamp> ts,
        List<Op> done) {
      var complete = OptionalLong.of(completedMicros);
      recorder.record(new Event(session, txn, invokedMicros, complete, outcome, ts, level, done));
    }
  }
}
