package meridian.node;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;

/// Collects a node's outputs: log writes, messages and flushes. The driver makes the writes of this
/// and every earlier step durable before it releases the sends, so no message reveals state that a
/// crash could lose.
public final class Effects {
  /// An outgoing message and its recipient.
  public record Send(NodeId to, Message message) {}

  /// A transaction that has two outcomes.
  ///
  /// @param what a human-readable description of both outcomes
  public record Contradiction(TxnId txn, String what) {}

  /// A request to a shard that serves a client's read. Only request timelines use it.
  public record ReadCause(long shardRead, NodeId client, long request) {}

  private final List<LogWrite> writes = new ArrayList<>();
  private final List<Send> sends = new ArrayList<>();
  private final List<Send> sendsAhead = new ArrayList<>();
  private final List<StateFlush> flushes = new ArrayList<>();
  private final List<Contradiction> contradictions = new ArrayList<>();
  private final List<ReadCause> readCauses = new ArrayList<>();
  private OptionalLong wakeMicros = OptionalLong.empty();

  /// Queues a log write. Writes become durable in order, atomically with the rest of their batch.
  public void write(LogWrite write) {
    writes.add(write);
  }

  /// Queues a message. Depending on its type, it is sent immediately or once all writes so far are
  /// durable.
  public void send(NodeId to, Message message) {
    (message.waitsForDisk() ? sends : sendsAhead).add(new Send(to, message));
  }

  /// Queues a background flush to the state store. `Input.Flushed` reports when it is durable.
  public void flush(StateFlush flush) {
    flushes.add(flush);
  }

  /// Reports to the operator that a transaction has two outcomes. Only a rebuild that has lost a
  /// vote or a decision causes this, so the node continues instead of halting (rule N12).
  public void contradiction(TxnId txn, String what) {
    contradictions.add(new Contradiction(txn, what));
  }

  /// Asks the driver to call `Node.finish` again within a delay, for work that cannot wait for the
  /// next tick. The call may come earlier, so the node repeats the request in each turn.
  public void wakeAfter(long micros) {
    wakeMicros = OptionalLong.of(Math.min(micros, wakeMicros.orElse(micros)));
  }

  /// Notes that a request to a shard serves a client's read, whose id is a different one.
  public void readsFor(long shardRead, NodeId client, long request) {
    readCauses.add(new ReadCause(shardRead, client, request));
  }

  public List<ReadCause> readCauses() {
    return readCauses;
  }

  public OptionalLong wakeMicros() {
    return wakeMicros;
  }

  public List<Contradiction> contradictions() {
    return contradictions;
  }

  public List<LogWrite> writes() {
    return writes;
  }

  public List<Send> sends() {
    return sends;
  }

  public List<Send> sendsAhead() {
    return sendsAhead;
  }

  public List<StateFlush> flushes() {
    return flushes;
  }
}
