package meridian.storage;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.TimedBlock;
import meridian.model.Timestamp;
import meridian.model.WriteBlock;

/// The versions that one log entry adds from a block. It shares the entry's bytes.
public record VersionBlock(TimedBlock timed, long slot) {
  /// Returns the versions of a transaction that has committed at `ts`.
  public static VersionBlock committed(WriteBlock puts, Timestamp ts, long slot) {
    return new VersionBlock(new TimedBlock(puts, ts.packed()), slot);
  }

  public WriteBlock puts() {
    return timed.puts();
  }

  public Version version(int row) {
    return new Version(timed.ts(row), slot, Optional.of(puts().value(row)));
  }

  /// Returns the version of a key that the block has.
  public Version versionOf(Key key) {
    return version(puts().rowsBefore(key));
  }

  public Stream<Key> keys() {
    return IntStream.range(0, puts().size()).mapToObj(puts()::key);
  }

  /// Decodes the rows in key order.
  public void forEach(BiConsumer<Key, Version> action) {
    for (int row = 0; row < puts().size(); row++) {
      action.accept(puts().key(row), version(row));
    }
  }
}
