package meridian.federation.sending;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.PeerMessage;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.TxnId;

/// The order of the messages that a peer has not acknowledged. Their bodies are in the shard's
/// keys.
///
/// A message takes its place at its transaction's YES. A client learns of a commit before the shard
/// decides it, so the order of decisions could put its next message first (rule Z21).
public final class Outbox {
  private record Queued(int member, Key name) {}

  /// The messages of one transaction.
  private record Group(List<Queued> messages, boolean isDecided) {}

  /// The messages that may be sent. The first has the number `acknowledged + 1`.
  private final Deque<Queued> ready = new ArrayDeque<>();

  /// The transactions from the first undecided one on, in the order of their votes.
  private final SequencedMap<TxnId, Group> waiting = new LinkedHashMap<>();

  /// How many messages each member has in `ready` and `waiting`.
  private final SortedMap<Integer, Integer> counts = new TreeMap<>();

  private long acknowledged;

  /// How many of `ready` are announced. The batch stays the same until it is acknowledged, so the
  /// peer takes all of it or none.
  private int batchSize;

  Outbox copy() {
    var copy = new Outbox();
    copy.ready.addAll(ready);
    copy.waiting.putAll(waiting);
    copy.counts.putAll(counts);
    copy.acknowledged = acknowledged;
    copy.batchSize = batchSize;
    return copy;
  }

  /// The number of the last message that the peer has acknowledged.
  public long acknowledged() {
    return acknowledged;
  }

  /// How many messages are not acknowledged, including those of undecided transactions.
  public int backlog() {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  int backlogOf(int member) {
    return counts.getOrDefault(member, 0);
  }

  /// Returns the names of the announced messages, in order.
  public List<Key> batch() {
    return first(batchSize);
  }

  List<Key> first(int count) {
    return ready.stream().limit(count).map(Queued::name).toList();
  }

  /// Returns the member of each announced message.
  List<Integer> batchSenders() {
    return ready.stream().limit(batchSize).map(Queued::member).toList();
  }

  int batchSize() {
    return batchSize;
  }

  /// Reserves places for the messages that a transaction may write.
  void voted(TxnId txn, List<Key> names) {
    int member = MemberTxnIds.memberOf(txn);
    waiting.put(
        txn, new Group(names.stream().map(name -> new Queued(member, name)).toList(), false));
    counts.merge(member, names.size(), Integer::sum);
  }

  /// Keeps the places of the messages that a transaction has written, and releases its others.
  void decided(TxnId txn, Predicate<Key> isWritten) {
    Group reserved = waiting.get(txn);
    if (reserved == null) {
      return;
    }
    List<Queued> written =
        reserved.messages.stream().filter(one -> isWritten.test(one.name)).toList();
    release(MemberTxnIds.memberOf(txn), reserved.messages.size() - written.size());
    if (written.isEmpty()) {
      waiting.remove(txn);
    } else {
      waiting.put(txn, new Group(written, true));
    }
    while (!waiting.isEmpty() && waiting.firstEntry().getValue().isDecided) {
      ready.addAll(waiting.pollFirstEntry().getValue().messages);
    }
  }

  private void release(int member, int messages) {
    counts.put(member, backlogOf(member) - messages);
    counts.remove(member, 0);
  }

  /// Returns the size of the batch that awaits its acknowledgement, or else of the next one.
  int nextBatchSize(ToIntFunction<Key> sizeBytes) {
    if (batchSize > 0) {
      return batchSize;
    }
    int count = 0;
    long bytes = 0;
    Iterator<Queued> next = ready.iterator();
    while (next.hasNext()
        && count < PeerMessage.BATCH_MAX
        && bytes < PeerMessage.BATCH_BYTES_TARGET) {
      bytes += sizeBytes.applyAsInt(next.next().name);
      count++;
    }
    return count;
  }

  void announced(int count) {
    batchSize = count;
  }

  /// Drops the batch, which the peer has acknowledged.
  void endBatch() {
    for (; batchSize > 0; batchSize--) {
      release(ready.remove().member, 1);
      acknowledged++;
    }
  }

  static Outbox read(Decoder in) {
    var outbox = new Outbox();
    outbox.acknowledged = in.u63();
    outbox.batchSize = in.count(PeerMessage.BATCH_MAX);
    outbox.ready.addAll(outbox.readMessages(in));
    for (int left = in.i32(); left > 0; left--) {
      outbox.waiting.put(in.txn(), new Group(outbox.readMessages(in), in.flag()));
    }
    return outbox;
  }

  private List<Queued> readMessages(Decoder in) {
    List<Queued> messages =
        in.list(Integer.MAX_VALUE, from -> new Queued(from.u8(), PeerMessage.readName(from)));
    messages.forEach(one -> counts.merge(one.member, 1, Integer::sum));
    return messages;
  }

  void write(Encoder out) {
    writeMessages(List.copyOf(ready), out.i64(acknowledged).i32(batchSize));
    out.i32(waiting.size());
    waiting.forEach(
        (txn, group) -> writeMessages(group.messages, out.txn(txn)).flag(group.isDecided));
  }

  private static Encoder writeMessages(List<Queued> messages, Encoder out) {
    return out.list(messages, (one, to) -> to.u8(one.member).key(one.name));
  }
}
