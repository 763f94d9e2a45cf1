package meridian.checker;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;

/// The properties of a history that hold in every execution: which transactions took effect, their
/// writes, and the writer of each read.
///
/// *Nodes* are the included transactions: the committed ones, and those of unknown outcome whose
/// writes were read. *Writes* are pairs of a node and a key; a transaction's operations on one key
/// are one write, as only the last is in any state. *Reads* are external reads, of another
/// transaction's write or of the initial state.
final class ResolvedHistory {
  /// The maximum number of candidate writers, summed over all reads. Beyond it, the `ambiguous`
  /// list is incomplete.
  static final int WRITERS_MAX = 300_000;

  /// The write index that denotes the initial state.
  static final int INITIAL = -1;

  /// The write index that denotes no write.
  static final int NONE = -1;

  final History history;
  int nodes;
  int[] txn = {};

  /// By transaction: its node, or -1 if it is not included.
  int[] node = {};

  /// By included transaction of unknown outcome: the read that proves that it committed. Empty if
  /// all outcomes are known.
  int[] shownBy = {};

  /// Transactions of unknown outcome that are nodes although they may not have committed. Their
  /// reads are not listed. Empty except for [RangeSearch].
  final BitSet optional = new BitSet();

  int[] writeFirst = {0};
  int[] writeKey = {};
  int[] writeNode = {};

  /// The writes that are part of a range deletion.
  final BitSet byRange = new BitSet();

  int[] readFirst = {0};
  int[] readKey = {};

  /// The write that was read, or INITIAL.
  int[] readFrom = {};

  int[] readOp = {};

  /// By key: the observed writes to a list, in list order. Empty for registers, whose reads reveal
  /// no order.
  int[][] chain = {};

  /// For each write, its index in its key's `chain` (the observed append order), or -1.
  int[] chainIndex = {};

  /// For each list key, its longest read, which shows the whole observed append order.
  int[] longestRead = {};

  /// All writes, grouped by key and ordered by node within each key. `writesFirst[key]` is the
  /// index in `writes` at which the key's group starts.
  int[] writesFirst = {0};

  int[] writes = {};

  /// For each node, the previous committed transaction's node in the same session, or -1.
  /// Transactions of unknown outcome are skipped, because they may take effect after later
  /// transactions of their session.
  int[] before = {};

  /// A read that no execution explains, with the reason; empty if none was found.
  Optional<Unreadable> unreadable = Optional.empty();

  /// Reads of values that several transactions wrote, whose writer was not given.
  List<AmbiguousRead> ambiguous = List.of();

  /// A read with several possible writers.
  ///
  /// @param operation the register read, or the ID of a place in a list: see [Appenders]
  /// @param writers the candidate write operations
  /// @param read the read that returned the value
  /// @param place the place in the list, or NONE
  record AmbiguousRead(int operation, List<Integer> writers, int read, int place) {}

  ResolvedHistory(History history) {
    this.history = history;
  }

  int key(int write) {
    return writeKey[write];
  }

  int reads() {
    return readFirst[nodes];
  }

  int writes() {
    return writeFirst[nodes];
  }

  /// The write of a node to a key, or NONE.
  int writeOf(int node, int key) {
    for (int write = writeFirst[node]; write < writeFirst[node + 1]; write++) {
      if (writeKey[write] == key) {
        return write;
      }
    }
    return NONE;
  }

  /// Whether a write, or INITIAL, conflicts with a later one of its key: see [History#conflicts].
  boolean conflicts(int write, int later) {
    return write == INITIAL || !byRange.get(write) || updatesValue(later);
  }

  boolean updatesValue(int write) {
    return history.readsValue(txn[writeNode[write]], writeKey[write]);
  }

  /// The node whose write a read saw, or -1.
  int readNode(int read) {
    return readFrom[read] == INITIAL ? -1 : writeNode[readFrom[read]];
  }

  /// Returns the transaction that an operation read from, or -1 if it read the initial state or is
  /// not a read.
  int source(int operation) {
    int reader = node[history.transactionOf(operation)];
    for (int read = readFirst[reader]; read < readFirst[reader + 1]; read++) {
      if (readOp[read] == operation && readFrom[read] != INITIAL) {
        return txn[readNode(read)];
      }
    }
    return -1;
  }

  /// Returns a copy with only the `kept` transactions, dropping reads of other transactions'
  /// writes.
  ResolvedHistory restrictedTo(NavigableSet<Integer> kept) {
    var part = new ResolvedHistory(history);
    part.nodes = kept.size();
    part.txn = kept.stream().mapToInt(i -> i).toArray();
    part.node = new int[node.length];
    Arrays.fill(part.node, -1);
    for (int at = 0; at < part.nodes; at++) {
      part.node[part.txn[at]] = at;
    }
    part.longestRead = longestRead;
    part.restrictWrites(this);
    part.restrictReads(this);
    part.before = new int[part.nodes];
    for (int at = 0; at < part.nodes; at++) {
      int earlier = before[node[part.txn[at]]];
      while (earlier >= 0 && part.node[txn[earlier]] < 0) {
        earlier = before[earlier];
      }
      part.before[at] = earlier < 0 ? -1 : part.node[txn[earlier]];
    }
    return part;
  }

  /// By write of the original: its index in this restricted copy, or -1.
  private int[] kept = {};

  private void restrictWrites(ResolvedHistory whole) {
    var keys = new IntList();
    var writers = new IntList();
    kept = new int[whole.writes()];
    Arrays.fill(kept, -1);
    writeFirst = new int[nodes + 1];
    for (int at = 0; at < nodes; at++) {
      int old = whole.node[txn[at]];
      for (int write = whole.writeFirst[old]; write < whole.writeFirst[old + 1]; write++) {
        kept[write] = keys.size();
        byRange.set(keys.size(), whole.byRange.get(write));
        keys.add(whole.writeKey[write]);
        writers.add(at);
      }
      writeFirst[at + 1] = keys.size();
    }
    writeKey = keys.toArray();
    writeNode = writers.toArray();
    chainIndex = new int[writeKey.length];
    Arrays.fill(chainIndex, -1);
    chain = new int[whole.chain.length][];
    for (int key = 0; key < chain.length; key++) {
      chain[key] =
          Arrays.stream(whole.chain[key]).map(write -> kept[write]).filter(w -> w >= 0).toArray();
      for (int i = 0; i < chain[key].length; i++) {
        chainIndex[chain[key][i]] = i;
      }
    }
    groupWritesByKey();
  }

  void groupWritesByKey() {
    writesFirst = new int[history.keys() + 1];
    for (int key : writeKey) {
      writesFirst[key + 1]++;
    }
    for (int key = 0; key < history.keys(); key++) {
      writesFirst[key + 1] += writesFirst[key];
    }
    var next = writesFirst.clone();
    writes = new int[writeKey.length];
    for (int write = 0; write < writeKey.length; write++) {
      writes[next[writeKey[write]]++] = write;
    }
  }

  private void restrictReads(ResolvedHistory whole) {
    var keys = new IntList();
    var from = new IntList();
    var ops = new IntList();
    readFirst = new int[nodes + 1];
    for (int at = 0; at < nodes; at++) {
      int old = whole.node[txn[at]];
      for (int read = whole.readFirst[old]; read < whole.readFirst[old + 1]; read++) {
        int source = whole.readFrom[read];
        if (source == INITIAL || kept[source] >= 0) {
          keys.add(whole.readKey[read]);
          from.add(source == INITIAL ? INITIAL : kept[source]);
          ops.add(whole.readOp[read]);
        }
      }
      readFirst[at + 1] = keys.size();
    }
    readKey = keys.toArray();
    readFrom = from.toArray();
    readOp = ops.toArray();
  }

  long invoked(int node) {
    return history.invoked(txn[node]);
  }

  long completed(int node) {
    return history.completed(txn[node]);
  }
}
