package meridian.storage.wal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.storage.LogStore;

/// The file that names the segment being written. Without it, the loss of the newest segment would
/// go unnoticed. It holds two copies in separate blocks, which are overwritten one after the other.
///
/// @param sequence increases with each segment
/// @param durableBytes the segment's batches up to here were complete, so none of them is torn
record HeadFile(long sequence, Segment segment, long durableBytes) {
  static final String FILE = "HEAD";

  /// The sequence of an empty log. The first commit after each start begins a new segment.
  static final long UNUSED = 0;

  private static final String UNFINISHED = FILE + ".new";
  private static final int COPIES = 2;
  private static final int BODY_BYTES = 60;

  /// The newest intact copy.
  static Optional<HeadFile> read(LogFiles files) {
    return LongStream.range(0, COPIES)
        .mapToObj(copy -> files.read(FILE, copy * LogFiles.BLOCK_BYTES, LogFiles.BLOCK_BYTES))
        .flatMap(block -> decode(block).stream())
        .max(
            Comparator.comparingLong(HeadFile::sequence).thenComparingLong(HeadFile::durableBytes));
  }

  private static Optional<HeadFile> decode(byte[] block) {
    byte[] body = Arrays.copyOf(block, BODY_BYTES);
    var in = new Varints.Reader(body);
    return Segment.crc(body) == ByteBuffer.wrap(block).getInt(BODY_BYTES)
        ? Optional.of(new HeadFile(in.next(), Segment.readFrom(in), in.next()))
        : Optional.empty();
  }

  /// Creates the file atomically.
  void create(LogFiles files) {
    write(files, UNFINISHED);
    irrevocably(
        () -> {
          files.rename(UNFINISHED, FILE);
          files.syncDirectory();
        });
  }

  void overwrite(LogFiles files) {
    irrevocably(() -> write(files, FILE));
  }

  /// Records that more of the same segment is durable. After a failure, either version is valid.
  HeadFile advance(LogFiles files, long bytes) {
    HeadFile next = new HeadFile(sequence, segment, bytes);
    next.write(files, FILE);
    return next;
  }

  /// Runs a step and turns `NoSpace` into a fatal failure. `NoSpace` promises that nothing has
  /// changed, which is unknown after such a step.
  private static void irrevocably(Runnable step) {
    try {
      step.run();
    } catch (LogStore.NoSpace full) {
      throw new LogFiles.Failure("Writing " + FILE + " failed: " + full.getMessage(), full);
    }
  }

  private void write(LogFiles files, String name) {
    var out = new Varints.Writer().put(sequence);
    segment.writeTo(out);
    byte[] body = Arrays.copyOf(out.put(durableBytes).toArray(), BODY_BYTES);
    byte[] block =
        ByteBuffer.allocate(LogFiles.BLOCK_BYTES).put(body).putInt(Segment.crc(body)).array();
    try (LogFiles.Output file = files.open(name)) {
      for (long copy = 0; copy < COPIES; copy++) {
        file.write(copy * block.length, block, block.length);
      }
    }
  }
}
