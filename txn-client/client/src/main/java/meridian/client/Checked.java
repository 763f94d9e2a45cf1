package meridian.client;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.history.Op;
import meridian.model.Key;
import meridian.model.Value;

/// Operations for code whose history is verified by an isolation checker (see
/// [Options#withRecorder]). Other code does not need this class.
///
/// Lists give a checker the most information, because one read reveals the order of all earlier
/// appends. Each list is stored as a single value with space-separated elements and is recorded in
/// the history as a list.
public final class Checked {
  private Checked() {}

  /// Appends an element to a list. The element must not contain spaces.
  public static void append(Transaction tx, Key key, String element) {
    Transaction quiet = unrecorded(tx);
    Optional<Value> before = quiet.get(key);
    String text = before.map(list -> list.toUtf8() + " ").orElse("") + element;
    quiet.put(key, Value.utf8(text));
    record(tx, new Op.Append(ReadTransaction.text(key), element));
  }

  /// Returns the elements of a list, oldest first.
  public static List<String> readList(Transaction tx, Key key) {
    List<String> elements =
        unrecorded(tx)
            .get(key)
            .map(list -> Arrays.asList(list.toUtf8().split(" ")))
            .orElse(List.of());
    record(tx, new Op.ReadList(ReadTransaction.text(key), elements));
    return elements;
  }

  /// Returns a view of the transaction whose operations are not recorded. Intended for code that
  /// reports its own operations with [#record].
  public static Transaction unrecorded(Transaction tx) {
    return new Transaction(tx.driver(), tx.attempt(), Optional.empty());
  }

  /// Records an operation of a transaction. Has no effect if the connection has no recorder.
  public static void record(Transaction tx, Op op) {
    tx.record(op);
  }
}
