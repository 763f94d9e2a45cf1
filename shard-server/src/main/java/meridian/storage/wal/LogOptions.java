package meridian.storage.wal;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.StorageCipher;

/// The parameters of a segment log.
///
/// @param segmentBytesMin the size of the first segments, and of those of an idle log
/// @param segmentBytesMax the size to which segments grow under load; only a large batch exceeds it
/// @param budgetBytes supplies the archive's current size limit, which also limits spare and sparse
///   files
/// @param salts generates the segments' salts; it must not repeat its values after a restart
public record LogOptions(
    RecordFormat format,
    int segmentBytesMin,
    int segmentBytesMax,
    LongSupplier budgetBytes,
    RandomGenerator salts,
    StorageCipher cipher) {
  /// Creates the options of a log without encryption.
  public LogOptions(
      RecordFormat format,
      int segmentBytesMin,
      int segmentBytesMax,
      LongSupplier budgetBytes,
      RandomGenerator salts) {
    this(format, segmentBytesMin, segmentBytesMax, budgetBytes, salts, StorageCipher.NONE);
  }

  LogRecordCodec codec() {
    return new LogRecordCodec(format, cipher);
  }
}
