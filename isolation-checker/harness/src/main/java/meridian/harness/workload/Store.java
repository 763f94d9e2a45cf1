package meridian.harness.workload;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// A connection to the store under test, for one client. What its transactions do is written down
/// for the checker, every attempt at them.
public interface Store extends AutoCloseable {
  /// Runs code as a transaction, perhaps several times; what it returns, and all that it leaves
  /// elsewhere, must be of its last run alone.
  ///
  /// @throws RuntimeException if the store says that this can never work, which no workload expects
  <T> Ended<T> transact(Function<Txn, T> work);

  /// Reads some registers and then writes some, as one transaction that is known whole beforehand.
  /// Meridian runs it as a program.
  ///
  /// @return what those of the registers read held that had a value
  default Ended<Map<String, String>> readThenWrite(Set<String> reads, Map<String, String> writes) {
    return transact(
        txn -> {
          Map<String, String> held = new TreeMap<>();
          reads.forEach(key -> txn.read(key).ifPresent(value -> held.put(key, value)));
          writes.forEach(txn::write);
          return held;
        });
  }

  @Override
  void close();
}
