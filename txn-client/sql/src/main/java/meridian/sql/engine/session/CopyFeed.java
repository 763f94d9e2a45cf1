package meridian.sql.engine.session;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import meridian.sql.copy.CopyFormat;
import meridian.sql.copy.CopyOptions;
import meridian.sql.copy.CopyReader;

/// Splits the data of COPY into rows as it arrives. It keeps only the beginning of the last row,
/// and charges that to the session's [Quota].
final class CopyFeed implements AutoCloseable {
  /// A buffer of this size is not charged, so that ordinary rows need no reservation.
  private static final int FREE_BYTES = 16 << 10;

  /// Ends a read that has run out of data before the data's end.
  private static final class Starved extends RuntimeException {
    private static final long serialVersionUID = 1;

    Starved() {
      super(null, null, false, false);
    }
  }

  private final CopyReader reader;
  private final Quota.Budget budget;
  private Runnable release = () -> {};

  /// The unread data, between its position and its limit.
  private ByteBuffer data = ByteBuffer.allocate(0);

  /// An incomplete row is tried again when its data has doubled, which keeps the work linear.
  private int bytesNeeded = 1;

  private boolean hasHeaderPending;
  private boolean isComplete;

  CopyFeed(CopyOptions options, int columns, Quota.Budget budget) {
    this.reader = new CopyReader(options.format(), columns, this::unread);
    this.hasHeaderPending =
        options.hasHeader() || options.format().kind() == CopyFormat.Kind.BINARY;
    this.budget = budget;
  }

  void add(byte[] more) {
    if (data.capacity() - data.limit() < more.length) {
      resize(2 * data.remaining() + more.length);
    }
    int end = data.limit();
    data.limit(end + more.length).put(end, more);
  }

  /// Declares that all data has been added.
  void end() {
    isComplete = true;
  }

  /// Returns the fields of the next row, or empty if the data so far has no further row.
  Optional<List<Optional<byte[]>>> next() {
    if (!isComplete && data.remaining() < bytesNeeded) {
      return starved();
    }
    int start = data.position();
    try {
      if (hasHeaderPending) {
        reader.skipHeader();
        hasHeaderPending = false;
        start = data.position();
      }
      bytesNeeded = 1;
      return reader.next();
    } catch (Starved incomplete) {
      if (reader.hasSeenMarker()) {
        hasHeaderPending = false;
      } else {
        data.position(start);
      }
      bytesNeeded = 2 * data.remaining() + 1;
      return starved();
    }
  }

  /// Gives back the room of the rows that have been read, and accounts for the rest.
  private Optional<List<Optional<byte[]>>> starved() {
    if (data.capacity() > Math.max(FREE_BYTES, 4 * data.remaining())) {
      resize(data.remaining());
    }
    close();
    if (data.capacity() > FREE_BYTES) {
      release = budget.reserve(data.capacity());
    }
    return Optional.empty();
  }

  /// The reader may still refer to the old buffer, and finds it used up.
  private void resize(int capacity) {
    data = ByteBuffer.allocate(capacity).put(data).flip();
  }

  private Optional<ByteBuffer> unread() {
    if (!data.hasRemaining() && !isComplete) {
      throw new Starved();
    }
    return Optional.of(data).filter(ByteBuffer::hasRemaining);
  }

  @Override
  public void close() {
    release.run();
    release = () -> {};
  }
}
