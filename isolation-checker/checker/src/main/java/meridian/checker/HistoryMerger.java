package meridian.checker;

import java.util.Arrays;

/// Concatenates parts of a recording that were parsed in parallel. The result, including all
/// numbering, equals that of a sequential parse.
final class HistoryMerger {
  private final HistoryColumns all;
  private final HistoryColumns part;

  /// Maps the part's key numbers to those of the merged history.
  private final int[] keys;

  /// For each key of the part, whether its spine (the element array that the key's list reads
  /// share; see [HistoryColumns#value]) agrees with the merged history's spine up to the shorter
  /// one's length. If so, reads stored as a prefix of the spine need no re-encoding.
  private final boolean[] sameSpine;

  private HistoryMerger(HistoryColumns all, HistoryColumns part) {
    this.all = all;
    this.part = part;
    this.keys = new int[part.keys.size()];
    this.sameSpine = new boolean[part.keys.size()];
  }

  static void add(HistoryColumns all, HistoryColumns part) {
    var joining = new HistoryMerger(all, part);
    joining.values();
    joining.keys();
    joining.operations();
    joining.transactions();
  }

  /// Renumbers text values, which each part numbers independently.
  private void values() {
    var number = part.values.into(all.values);
    if (number.length > 0) {
      for (int op = 0; op < part.operations; op++) {
        if (part.kind[op] != History.Kind.READ_LIST.code()) {
          part.value[op] = ValueEncoding.renumbered(part.value[op], number);
        }
      }
      for (int key = 0; key < part.keys.size(); key++) {
        renumber(part.spine(key), part.spineLength[key], number);
      }
      part.oddLists.forEach(list -> renumber(list, list.length, number));
    }
  }

  private static void renumber(long[] list, int length, long[] number) {
    for (int i = 0; i < length; i++) {
      list[i] = ValueEncoding.renumbered(list[i], number);
    }
  }

  private void keys() {
    for (int key = 0; key < keys.length; key++) {
      int number = all.keys.of(part.keys, key);
      keys[key] = number;
      all.reserveKey(number);
      all.usedAs[number] |= part.usedAs[key];
      int shared = Math.min(all.spineLength[number], part.spineLength[key]);
      sameSpine[key] = Arrays.equals(all.spine(number), 0, shared, part.spine(key), 0, shared);
      if (sameSpine[key] && part.spineLength[key] > 0) {
        all.listValue(number, part.spine(key), part.spineLength[key]);
      }
    }
  }

  private void operations() {
    int before = all.operations;
    all.reserveOperations(part.operations);
    System.arraycopy(part.kind, 0, all.kind, before, part.operations);
    for (int op = 0; op < part.operations; op++) {
      all.key[before + op] = keys[part.key[op]];
      all.owner[before + op] = all.transactions + part.owner[op];
      all.value[before + op] =
          part.kind[op] == History.Kind.READ_LIST.code() ? list(op) : part.value[op];
    }
    if (part.versionLow.length > 0) {
      all.reserveVersion();
      int length = Math.min(part.operations, part.versionLow.length);
      System.arraycopy(part.versionHigh, 0, all.versionHigh, before, length);
      System.arraycopy(part.versionLow, 0, all.versionLow, before, length);
    }
    for (var range : part.ranges) {
      all.ranges.add(
          range.at(all.transactions + range.txn(), before + range.first(), before + range.end()));
    }
    all.operations += part.operations;
  }

  private long list(int op) {
    int key = part.key[op];
    long value = part.value[op];
    if (value >= 0) {
      return sameSpine[key] ? value : all.listValue(keys[key], part.spine(key), (int) value);
    }
    var odd = part.oddLists.get((int) ~value);
    return all.listValue(keys[key], odd, odd.length);
  }

  private void transactions() {
    int before = all.transactions;
    int added = part.transactions;
    all.reserveTransactions(added);
    var sessions = new int[part.sessions.size()];
    Arrays.setAll(sessions, session -> all.sessions.of(part.sessions, session));
    int operationsBefore = all.operations - part.operations;
    for (int txn = 0; txn < added; txn++) {
      all.session[before + txn] = sessions[part.session[txn]];
      all.first[before + txn + 1] = operationsBefore + part.first[txn + 1];
    }
    System.arraycopy(part.outcome, 0, all.outcome, before, added);
    System.arraycopy(part.invoked, 0, all.invoked, before, added);
    System.arraycopy(part.completed, 0, all.completed, before, added);
    if (part.timestampLow.length > 0) {
      all.reserveTimestamp();
      int length = Math.min(added, part.timestampLow.length);
      System.arraycopy(part.timestampHigh, 0, all.timestampHigh, before, length);
      System.arraycopy(part.timestampLow, 0, all.timestampLow, before, length);
    }
    if (part.asked.length > 0) {
      all.reserveRequestedLevel();
      System.arraycopy(part.asked, 0, all.asked, before, Math.min(added, part.asked.length));
    }
    if (part.line.length > 0) {
      all.reserveLine();
      System.arraycopy(part.line, 0, all.line, before, Math.min(added, part.line.length));
    }
    part.names.forEach((txn, name) -> all.names.put(before + txn, name));
    all.transactions += added;
    all.committed += part.committed;
    all.timestamped += part.timestamped;
  }
}
