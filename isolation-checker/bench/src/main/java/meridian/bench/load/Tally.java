package meridian.bench.load;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/// The counts and latencies of a run's measured period.
///
/// @param clients the number of concurrent clients
/// @param committed operations that committed
/// @param aborted operations that had no effect
/// @param unknown operations with an unknown outcome
/// @param retries attempts beyond the first, summed over all operations
/// @param nanos the duration of the measurement
/// @param latencies uncorrected latencies of committed operations, including retries, in
///   nanoseconds. At a fixed rate, they count from the due time, and include the operations that
///   were overdue at the end
public record Tally(
    int clients,
    long committed,
    long aborted,
    long unknown,
    long retries,
    long nanos,
    Histogram latencies) {
  /// Histograms cover one nanosecond to two minutes, with three significant digits.
  static final long NANOS_MAX = 120_000_000_000L;

  static final int DIGITS = 3;

  private static final double NANOS_PER_SECOND = 1e9;

  /// Returns the committed operations per second.
  public double perSecond() {
    return committed * NANOS_PER_SECOND / nanos;
  }

  /// Returns the latencies corrected for coordinated omission. A stalled closed-loop client sends
  /// nothing, and so omits exactly the requests that would also have stalled. For each latency
  /// above a client's mean request interval, HdrHistogram adds the missing samples, each one
  /// interval shorter than the last.
  public Histogram corrected() {
    if (committed == 0) {
      return latencies;
    }
    long interval = Math.max(1, nanos * clients / committed);
    return latencies.copyCorrectedForCoordinatedOmission(interval);
  }

  /// Serializes the tally as one line, for another process.
  public String toLine() {
    var buffer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
    int length = latencies.encodeIntoCompressedByteBuffer(buffer);
    var bytes = Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
    return "%d %d %d %d %d %d %s"
        .formatted(clients, committed, aborted, unknown, retries, nanos, bytes);
  }

  /// Parses the output of [#toLine].
  ///
  /// @throws IllegalArgumentException if the line is malformed
  public static Tally ofLine(String line) {
    String[] fields = line.strip().split(" ", -1);
    if (fields.length != 7) {
      throw new IllegalArgumentException("not a tally: " + line);
    }
    var buffer = ByteBuffer.wrap(Base64.getDecoder().decode(fields[6]));
    try {
      return new Tally(
          Integer.parseInt(fields[0]),
          Long.parseLong(fields[1]),
          Long.parseLong(fields[2]),
          Long.parseLong(fields[3]),
          Long.parseLong(fields[4]),
          Long.parseLong(fields[5]),
          Histogram.decodeFromCompressedByteBuffer(buffer, NANOS_MAX));
    } catch (DataFormatException e) {
      throw new IllegalArgumentException("not a tally: " + line, e);
    }
  }
}
