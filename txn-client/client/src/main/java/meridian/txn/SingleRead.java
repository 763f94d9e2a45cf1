package meridian.txn;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.Complaint;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.txn.RetryingRequest.RequestCallbacks;

/// A strict read of one key. The usual answer is strict by itself, and so needs no attempt, read
/// set or transaction id. Any other end of the request is passed to an ordinary transaction as the
/// end of its first read, so that validation, retries and errors are those of that transaction
/// (rule C40).
public final class SingleRead implements RequestCallbacks, OperationHandle {
  private static final TxnResult READ =
      new TxnResult(
          new TxnEnd.Committed(Optional.empty()),
          new TxnId(Timestamp.ZERO, 0, 0, 0),
          1,
          List.of(),
          List.of());

  /// A transaction whose attempts read one key, and then commit.
  public interface Body extends TxnBody {
    /// Receives the result if no attempt was needed.
    void found(Optional<Entry> entry);
  }

  private final Session session;
  private final CausalContext memory;
  private final TxnOptions options;
  private final Key key;
  private final Body body;
  private final Consumer<TxnResult> done;
  private final long deadlineMicros;
  private final RetryingRequest exchange;
  private Optional<TxnRetryLoop> successor = Optional.empty();
  private boolean isOver;

  private SingleRead(
      Session session,
      CausalContext memory,
      TxnOptions options,
      Key key,
      Body body,
      Consumer<TxnResult> done) {
    this.session = session;
    this.memory = memory;
    this.options = options;
    this.key = key;
    this.body = body;
    this.done = done;
    this.deadlineMicros = nowMicros() + options.timeoutMicros();
    this.exchange = new RetryingRequest(session.requests(), this, deadlineMicros, deadlineMicros);
  }

  /// Runs a transaction that only reads a key. Its result may name no id, shard or region.
  public static OperationHandle start(
      Session session,
      CausalContext memory,
      TxnOptions options,
      Key key,
      Body body,
      Consumer<TxnResult> done) {
    if (options.reads() != TxnOptions.Reads.STRICT
        || !session.clock().isKnown()
        || session.isOnLearner()
        || Complaint.about(new Write.Delete(key)).isPresent()) {
      return session.transact(memory, options, body, done);
    }
    var read = new SingleRead(session, memory, options, key, body, done);
    read.exchange.send();
    return read;
  }

  @Override
  public ClientMessage.Request request(long number, long timeoutMicros) {
    return new ClientMessage.Read(
        number, List.of(Reading.Range.point(key)), Reading.Mode.STRICT, timeoutMicros);
  }

  @Override
  public void onReply(int endpoint, ClientMessage.Reply reply) {
    if (reply instanceof ClientMessage.ReadDone read && isUsable(read)) {
      isOver = true;
      memory.saw(Timestamp.max(read.at(), read.revealed()));
      read.crossing().ifPresent(trips -> memory.count(RoundTrips.Request.READ, trips, nowMicros()));
      List<Reading.Row> rows = read.results().getFirst().pages().getFirst().rows();
      body.found(rows.isEmpty() ? Optional.empty() : Optional.of(entry(rows.getFirst())));
      done.accept(READ);
    } else {
      handOver(first -> first.onReply(endpoint, reply));
    }
  }

  private boolean isUsable(ClientMessage.ReadDone read) {
    if (!read.strong() || read.results().size() != 1) {
      return false;
    }
    List<Reading.Page> pages = read.results().getFirst().pages();
    return pages.size() == 1 && pages.getFirst().covered().contains(key) && fits(pages.getFirst());
  }

  private boolean fits(Reading.Page page) {
    try {
      memory.budget().hold(page.heapBytes());
      return true;
    } catch (InvalidRequest exhausted) {
      return false;
    }
  }

  private static Entry entry(Reading.Row row) {
    return new Entry(row.key(), row.value(), Optional.of(row.version()));
  }

  @Override
  public void onRefused(ClientMessage.Refused refused, boolean inDoubt) {
    handOver(first -> first.onRefused(refused, inDoubt));
  }

  @Override
  public void onExpired(boolean inDoubt) {
    handOver(first -> first.onExpired(inDoubt));
  }

  @Override
  public void abandon() {
    if (!isOver) {
      exchange.close();
      handOver(_ -> {});
    }
    successor.ifPresent(TxnRetryLoop::abandon);
  }

  /// @param end reports the end of this request to the first read of the transaction
  private void handOver(Consumer<RequestCallbacks> end) {
    isOver = true;
    TxnOptions rest =
        TxnOptions.within(Math.max(1, deadlineMicros - nowMicros()))
            .atMost(options.attemptsMax())
            .reading(TxnOptions.Reads.STRICT);
    successor = Optional.of(new TxnRetryLoop(session, memory, rest, body, done));
    successor
        .get()
        .beginAfter(
            first -> {
              end.accept(first);
              return exchange;
            });
  }

  private long nowMicros() {
    return session.requests().timers().nowMicros();
  }
}
