package meridian.revision;

import static meridian.revision.Steps.ok;
import static meridian.txn.AsyncSteps.then;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.Session;
import meridian.txn.TxnOptions;

/// Runs the requests of one connection on etcd's key space, and gives them revisions. Callers need
/// exclusive access to the [Session], and each callback is called exactly once.
public final class RevisionedSession {
  /// What a connection holds during one epoch of the cluster.
  record Space(Mark mark, Lanes lanes) {}

  /// How far ahead of the clock a commit can be without delaying reads (rule K28).
  private static final long HARMLESS_LEAD_MILLIS = 3;

  private final Session session;
  private final Rounds<Space> openings = new Rounds<>(this::open);
  private final Rounds<Long> compactions = new Rounds<>(this::readCompaction);
  private final WriteQueues queues;
  private final SharedGets gets;
  private Optional<Space> opened = Optional.empty();

  public RevisionedSession(Session session) {
    this.session = session;
    this.queues = new WriteQueues(task -> session.after(0, task));
    this.gets = new SharedGets(this, session);
  }

  /// Reports a revision that is at least every revision that any client has seen before this call.
  public void current(Consumer<CallbackResult<Long>> done) {
    withMark(Mark::current, done, (_, mark) -> done.accept(ok(EtcdSpace.revision(mark))));
  }

  /// Reports a published revision without a request, unless the last known one is too old to read.
  public void recent(Consumer<CallbackResult<Long>> done) {
    withMark(Mark::recent, done, (_, mark) -> done.accept(ok(EtcdSpace.revision(mark))));
  }

  /// Reports a revision of at least the given one, once [#current] can return no earlier one on any
  /// connection. An event may be shown only after that (rule K23).
  public void publish(long revision, Consumer<CallbackResult<Long>> done) {
    withMark(
        (mark, published) -> mark.publish(EtcdSpace.timestamp(revision), published),
        done,
        (_, mark) -> done.accept(ok(EtcdSpace.revision(mark))));
  }

  /// Reports the oldest revision that has not been compacted, or 0.
  public void compaction(Consumer<CallbackResult<Long>> done) {
    withSpace(done, _ -> compactions.join(done));
  }

  /// Runs a body without writes on the snapshot of [#current], or else of the nearest mark.
  public <T> void read(
      CausalContext memory,
      TxnOptions options,
      boolean isLinearizable,
      Body<T> body,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    new RevisionedCall<>(this, memory, options, body, done).read(isLinearizable);
  }

  /// Like [#read], for single keys. Their rows come in the same order.
  public void get(
      CausalContext memory,
      TxnOptions options,
      boolean isLinearizable,
      List<Key> keys,
      Consumer<CallbackResult<AtRevision<List<Optional<Entry>>>>> done) {
    Body<List<Optional<Entry>>> body = (attempt, found) -> attempt.getAll(keys, found);
    var call = new RevisionedCall<>(this, memory, options, body, done);
    if (isLinearizable) {
      gets.add(keys, call);
    } else {
      call.read(false);
    }
  }

  /// Runs a body without writes on the snapshot of a revision, and reports the current revision
  /// with its result. Fails with [RevisionUnavailable] if there is no such snapshot.
  public <T> void readAt(
      CausalContext memory,
      TxnOptions options,
      long revision,
      Body<T> body,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    new RevisionedCall<>(this, memory, options, body, done).readAt(revision);
  }

  /// Runs a body as a strictly serializable transaction. If it writes, it gets a revision of its
  /// own, which is published before it is reported. Fails with [meridian.txn.UnconfirmedChange] if
  /// it may have committed.
  public <T> void write(
      CausalContext memory,
      TxnOptions options,
      Body<T> body,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    new RevisionedCall<>(this, memory.withReservedKeys(), options, body, done).write();
  }

  /// Like [#write], but after this connection's earlier writes that have named the same key. The
  /// wait counts against the timeout.
  public <T> void write(
      Optional<Key> key,
      CausalContext memory,
      TxnOptions options,
      Body<T> body,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    if (key.isEmpty()) {
      write(memory, options, body, done);
      return;
    }
    Consumer<CallbackResult<AtRevision<T>>> leave =
        result -> {
          queues.leave(key.get());
          done.accept(result);
        };
    queues.enter(
        key.get(),
        false,
        new RevisionedCall<>(this, memory.withReservedKeys(), options, body, leave)::write);
  }

  /// Like [#write], for a put that needs no read unless its key has a lease (rule K40).
  ///
  /// @param withRead the same put as an ordinary body
  public <T> void put(
      PlainPut<T> put,
      CausalContext memory,
      TxnOptions options,
      Body<T> withRead,
      Consumer<CallbackResult<AtRevision<T>>> done) {
    Consumer<CallbackResult<AtRevision<T>>> leave =
        result -> {
          leaveOnTime(put.key(), result);
          done.accept(result);
        };
    var call = new RevisionedCall<>(this, memory.withReservedKeys(), options, withRead, leave);
    queues.enter(put.key(), true, () -> call.write(put));
  }

  /// Keeps a put's place until the clock is near its timestamp. Otherwise the puts of one key could
  /// outrun the clocks, until the servers refuse all requests (rule K42).
  private <T> void leaveOnTime(Key key, CallbackResult<AtRevision<T>> result) {
    long leadMillis =
        result instanceof CallbackResult.Ok<AtRevision<T>>(var written)
            ? EtcdSpace.timestamp(written.revision()).millis() - session.now().millis()
            : 0;
    if (leadMillis > HARMLESS_LEAD_MILLIS) {
      long waitMillis = Math.min(leadMillis, Limits.AHEAD_MILLIS_MAX) - HARMLESS_LEAD_MILLIS;
      session.after(1_000 * waitMillis, () -> queues.leave(key));
    } else {
      queues.leave(key);
    }
  }

  Session session() {
    return session;
  }

  <T> void withSpace(Consumer<CallbackResult<T>> whenFailed, Consumer<Space> next) {
    if (isOpen()) {
      next.accept(opened.orElseThrow());
    } else {
      openings.join(then(whenFailed, next));
    }
  }

  /// Asks the mark, and once more if the first answer is that the space must be opened again.
  <T> void withMark(
      BiConsumer<Mark, Consumer<CallbackResult<Timestamp>>> question,
      Consumer<CallbackResult<T>> whenFailed,
      BiConsumer<Space, Timestamp> next) {
    BiConsumer<Space, CallbackResult<Timestamp>> answer =
        (space, result) ->
            then(whenFailed, (Timestamp mark) -> next.accept(space, mark)).accept(result);
    Consumer<Space> askAgain =
        space -> question.accept(space.mark(), result -> answer.accept(space, result));
    withSpace(
        whenFailed,
        space ->
            question.accept(
                space.mark(),
                result -> {
                  if (result instanceof CallbackResult.Failed<?> && space.mark().isOutdated()) {
                    withSpace(whenFailed, askAgain);
                  } else {
                    answer.accept(space, result);
                  }
                }));
  }

  private boolean isOpen() {
    return opened.isPresent() && !opened.get().mark().isOutdated();
  }

  private void open(Consumer<CallbackResult<Space>> done) {
    if (isOpen()) {
      done.accept(ok(opened.orElseThrow()));
      return;
    }
    Consumer<Mark> adopt =
        mark -> {
          opened = Optional.of(new Space(mark, new Lanes(session, mark.epoch().id())));
          done.accept(ok(opened.get()));
        };
    new SpaceOpener(session, then(done, adopt)).open();
  }

  private void readCompaction(Consumer<CallbackResult<Long>> done) {
    Steps.transact(
        session,
        new CausalContext(),
        Steps.STRICT,
        (attempt, found) ->
            attempt.get(
                EtcdSpace.COMPACTION,
                then(found, row -> found.accept(ok(SpaceOpener.compactionIn(row))))),
        done);
  }
}
