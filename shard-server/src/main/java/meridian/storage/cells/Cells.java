package meridian.storage.cells;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// An ordered key-value map with atomic updates. Each entry, or *cell*, has a *name* and a
/// *content*, both byte strings. Names have 1 to 511 bytes, and sort lexicographically as unsigned
/// bytes. Arrays must not be modified once passed in or returned.
public interface Cells extends AutoCloseable {
  /// Longest name, in bytes; it is LMDB's limit.
  int NAME_BYTES_MAX = 511;

  /// Applies all changes of `step` atomically, or none if it throws. On return they are as durable
  /// as the implementation guarantees. The step may be rerun, so it must have no other side
  /// effects.
  ///
  /// @throws meridian.storage.LogStore.NoSpace if the disk is full: nothing has changed
  void update(Consumer<Writer> step);

  /// Runs a query on the map as of the last completed update.
  <R> R read(Function<Reader, R> query);

  /// Returns the map's location, for error messages.
  String location();

  /// Creates an in-memory variable through which the updating thread publishes a value to readers.
  <T> SingleWriterVariable<T> publish(T initial);

  @Override
  void close();

  /// The operations of a read cursor that suffice to read versions.
  interface Cursor {
    /// Moves to the first cell at or after a name; false if there is none.
    boolean seek(byte[] name);

    /// Moves to the last cell before a name; false if there is none.
    boolean seekBelow(byte[] name);

    /// Moves to the next cell; false if there is none. Valid only after a successful seek, and
    /// before any change.
    boolean next();

    /// Returns the current cell's name.
    byte[] name();

    /// Returns the current cell's content.
    byte[] content();

    /// Returns the size of the current cell's content.
    int contentBytes();

    /// Returns up to `bytesMax` leading bytes of the current cell's content.
    byte[] contentStart(int bytesMax);

    /// Returns the current cell's content from offset `bytes` on; empty if it is shorter.
    byte[] contentAfter(int bytes);

    /// Returns up to `bytesMax` bytes of the current cell's content, starting at `offset`.
    default byte[] contentSlice(int offset, int bytesMax) {
      byte[] start = contentStart(offset + bytesMax);
      return Arrays.copyOfRange(start, Math.min(offset, start.length), start.length);
    }
  }

  /// A read cursor over the cells.
  interface Reader extends Cursor {
    /// Moves to the previous cell; false if there is none. Has the same precondition as `next`.
    boolean previous();

    /// Moves to the first cell without comparing names; false if the map is empty.
    boolean first();

    /// Moves to the last cell without comparing names; false if the map is empty.
    boolean last();

    /// Returns the content of the named cell, if it exists.
    Optional<byte[]> get(byte[] name);

    /// Returns the map's own count of cells. A full scan that finds another number indicates
    /// damage.
    long count();
  }

  /// A cursor that modifies cells and sees its own changes.
  interface Writer extends Reader {
    void put(byte[] name, byte[] content);

    /// Deletes the named cell, if it exists.
    void delete(byte[] name);
  }
}
