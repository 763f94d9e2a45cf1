package meridian.checker;

import java.util.Arrays;

/// An index from a key and a value to the operations that wrote or appended that value.
public final class Writers {
  /// The operation number that denotes no write.
  public static final int NOBODY = -1;

  private final History history;

  /// An open-addressing hash table of the last write of each key and value. Each key has its own
  /// region, so that the entries of the keys in use stay in the CPU cache. With one shared region,
  /// lookups took a third of the checker's running time.
  private final int[] table;

  /// By key: the start of its region in `table`.
  private final int[] first;

  /// By operation: the previous write of the same value to the same key. Empty if all values are
  /// unique, as recommended.
  private int[] earlier = {};

  /// Whether the operation is the last of its transaction to write or append to its key.
  private final boolean[] last;

  public Writers(History history) {
    this.history = history;
    this.first = parts(history);
    this.table = new int[first[history.keys()]];
    this.last = new boolean[history.operations()];
    Arrays.fill(table, NOBODY);
    var seenBy = new int[history.keys()];
    Arrays.fill(seenBy, -1);
    for (int txn = 0; txn < history.transactions(); txn++) {
      for (int op = history.endOfOperations(txn) - 1; op >= history.firstOperation(txn); op--) {
        if (isWrite(history, op)) {
          last[op] = seenBy[history.key(op)] != txn;
          seenBy[history.key(op)] = txn;
        }
      }
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        if (isWrite(history, op)) {
          add(op);
        }
      }
    }
  }

  static boolean isWrite(History history, int op) {
    return switch (history.kind(op)) {
      case APPEND, WRITE -> true;
      case READ, READ_LIST -> false;
    };
  }

  /// Returns the last write of this value to this key, or [#NOBODY]. [#another] returns the earlier
  /// ones.
  public int of(int key, long value) {
    return table[slot(key, value)];
  }

  /// Returns the last write of `value` to `key`. The hint `likely` is a write of that key, or
  /// negative; a correct hint can save the hash lookup.
  int of(int key, long value, int likely) {
    boolean isIt = likely >= 0 && earlier.length == 0 && history.value(likely) == value;
    return isIt ? likely : of(key, value);
  }

  /// Returns a write to this key of a similar value, such as "1" for 1, or [#NOBODY].
  int ofLookalike(int key, long value) {
    long other = value == History.ABSENT ? value : history.columns.values.lookalike(value);
    return other == History.ABSENT ? NOBODY : of(key, other);
  }

  /// Returns the previous write of the same key and value, or [#NOBODY].
  public int another(int op) {
    return earlier.length == 0 ? NOBODY : earlier[op];
  }

  /// Whether another operation wrote the same key and value.
  boolean isRepeated(int op) {
    return earlier.length > 0 && (earlier[op] != NOBODY || of(op) != op);
  }

  private int of(int op) {
    return of(history.key(op), history.value(op));
  }

  /// Returns an ID for a position in a list, above all operation numbers.
  public int place(int key, int place) {
    return history.operations() + first[key] + place;
  }

  /// Whether an operation is its transaction's last write to the key.
  boolean isLast(int op) {
    return last[op];
  }

  /// Whether a read that returned the value of another transaction's write could have seen that
  /// write. Only a transaction's last write to a register is visible.
  public boolean canHaveSeen(int read, int write) {
    int txn = history.transactionOf(write);
    return txn != history.transactionOf(read)
        && history.outcome(txn) != Outcome.ABORTED
        && (last[write] || history.kind(write) == History.Kind.APPEND)
        && history.canHaveWritten(txn, read);
  }

  /// Returns the offset of each key's region. A region's size is a power of two, and it is at most
  /// half full.
  private static int[] parts(History history) {
    var first = new int[history.keys() + 1];
    for (int op = 0; op < history.operations(); op++) {
      first[history.key(op) + 1] += isWrite(history, op) ? 1 : 0;
    }
    for (int key = 0; key < history.keys(); key++) {
      int size = Integer.highestOneBit(Math.max(1, 4 * first[key + 1] - 1));
      first[key + 1] = Math.addExact(first[key], size);
    }
    return first;
  }

  private void add(int op) {
    int place = slot(history.key(op), history.value(op));
    if (table[place] != NOBODY) {
      if (earlier.length == 0) {
        earlier = new int[history.operations()];
        Arrays.fill(earlier, NOBODY);
      }
      earlier[op] = table[place];
    }
    table[place] = op;
  }

  private int slot(int key, long value) {
    int from = first[key];
    int mask = first[key + 1] - from - 1;
    int place = (int) SymbolTable.mix(value) & mask;
    while (table[from + place] != NOBODY && history.value(table[from + place]) != value) {
      place = (place + 1) & mask;
    }
    return from + place;
  }
}
