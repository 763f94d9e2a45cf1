package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// One attempt of a workload's transaction, which records its reads and writes for the history.
public final class RecordingTransaction {
  private final Attempt attempt;
  private final List<Op> ops = new ArrayList<>();

  private final boolean locks;

  /// Runs the commit, at once or later.
  private final Consumer<Runnable> committer;

  public RecordingTransaction(Attempt attempt) {
    this(attempt, false, Runnable::run);
  }

  /// @param locks whether single keys are read for update
  RecordingTransaction(Attempt attempt, boolean locks, Consumer<Runnable> committer) {
    this.attempt = attempt;
    this.locks = locks;
    this.committer = committer;
    attempt.overflow().allow();
  }

  /// Returns the underlying attempt, for operations that are not recorded in the history.
  Attempt attempt() {
    return attempt;
  }

  List<Op> ops() {
    return ops;
  }

  /// Reads a register.
  public void read(Key key, Consumer<Optional<String>> then) {
    get(
        key,
        entry -> {
          Optional<String> value = entry.map(e -> e.value().toUtf8());
          ops.add(new Op.Read(key, value));
          then.accept(value);
        });
  }

  /// Reads registers, all in one request.
  void readAll(List<Key> keys, Runnable then) {
    this.<List<Optional<Entry>>>read(
        answer -> attempt.getAll(keys, answer),
        entries -> {
          for (int i = 0; i < keys.size(); i++) {
            ops.add(new Op.Read(keys.get(i), entries.get(i).map(e -> e.value().toUtf8())));
          }
          then.run();
        });
  }

  /// Sets a register.
  public void write(Key key, String value) {
    ops.add(new Op.Write(key, value));
    attempt.put(key, Value.utf8(value));
  }

  void delete(Key key) {
    ops.add(new Op.Delete(key));
    attempt.delete(key);
  }

  void deleteRange(KeyRange range) {
    ops.add(new Op.DeleteRange(range));
    attempt.deleteRange(range);
  }

  /// Reads a list.
  void readList(Key key, Consumer<List<Long>> then) {
    get(
        key,
        entry -> {
          List<Long> elements = elements(entry.map(Entry::value));
          ops.add(new Op.ReadList(key, elements));
          then.accept(elements);
        });
  }

  /// Reads a list and puts an element at its end.
  void append(Key key, long element, Runnable then) {
    readList(
        key,
        elements -> {
          List<Long> longer = new ArrayList<>(elements);
          longer.add(element);
          ops.add(new Op.Append(key, element));
          attempt.put(
              key,
              Value.utf8(longer.stream().map(String::valueOf).collect(Collectors.joining(","))));
          then.run();
        });
  }

  static List<Long> elements(Optional<Value> list) {
    return list.map(value -> Arrays.stream(value.toUtf8().split(",")).map(Long::valueOf).toList())
        .orElse(List.of());
  }

  /// Reads the registers of a range. A positive limit selects the first rows, or the last in
  /// reverse.
  void scan(KeyRange range, int limit, boolean reverse, Consumer<List<Entry>> then) {
    scanUnrecorded(
        range,
        limit,
        reverse,
        rows -> {
          note(range, limit, reverse, rows);
          then.accept(rows);
        });
  }

  private void note(KeyRange range, int limit, boolean reverse, List<Entry> rows) {
    KeyRange covered = range;
    if (limit > 0 && rows.size() == limit) {
      Key last = rows.getLast().key();
      covered = reverse ? new KeyRange(last, range.end()) : KeyRange.of(range.start(), last.next());
    }
    var values = new TreeMap<Key, String>();
    rows.forEach(row -> values.put(row.key(), row.value().toUtf8()));
    ops.add(new Op.Scan(covered, values));
  }

  /// Reads a range without recording it in the history, for workloads that check the result
  /// themselves.
  void readUnrecorded(KeyRange range, Consumer<List<Entry>> then) {
    scanUnrecorded(range, 0, false, then);
  }

  void scanUnrecorded(KeyRange range, int limit, boolean reverse, Consumer<List<Entry>> then) {
    read(answer -> attempt.rows(attempt.scan(range, limit, reverse), answer), then);
  }

  void stretchUnrecorded(Reading.Range range, Consumer<Stretch> then) {
    read(answer -> attempt.stretch(range, answer), then);
  }

  public void readAllUnrecorded(List<Key> keys, Consumer<List<Optional<Entry>>> then) {
    if (locks) {
      read(answer -> attempt.getAllForUpdate(keys, answer), then);
    } else {
      read(answer -> attempt.getAll(keys, answer), then);
    }
  }

  private void get(Key key, Consumer<Optional<Entry>> then) {
    readAllUnrecorded(List.of(key), entries -> then.accept(entries.getFirst()));
  }

  public void putUnrecorded(Key key, Value value) {
    attempt.put(key, value);
  }

  void deleteUnrecorded(Key key) {
    attempt.delete(key);
  }

  void deleteRangeUnrecorded(KeyRange range) {
    attempt.deleteRange(range);
  }

  void addUnrecorded(Key key, long delta) {
    attempt.addBlind(key, delta);
  }

  public void commit() {
    committer.accept(attempt::commit);
  }

  void rollback() {
    attempt.rollback();
  }

  /// Continues once the buffer has room.
  void whenRoom(Runnable then) {
    this.<Boolean>read(answer -> answer.accept(new CallbackResult.Ok<>(true)), _ -> then.run());
  }

  private <T> void read(Consumer<Consumer<CallbackResult<T>>> operation, Consumer<T> then) {
    Consumer<CallbackResult<T>> answered = answer -> whenOk(answer, then);
    attempt.overflow().whenRoom(() -> operation.accept(answered), answered);
  }

  private <T> void whenOk(CallbackResult<T> answer, Consumer<T> then) {
    switch (answer) {
      case CallbackResult.Ok<T>(T value) -> then.accept(value);
      case CallbackResult.Failed<T>(RuntimeException why) -> attempt.fail(why);
    }
  }
}
