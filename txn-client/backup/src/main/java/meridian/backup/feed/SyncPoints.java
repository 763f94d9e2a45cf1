package meridian.backup.feed;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The recent points at which the output file of `meridian changes` was complete.
///
/// If another program copies and then truncates the file, the lines written between those two steps
/// are lost. The command then resumes at the last point that it can find in a copy.
public final class SyncPoints {
  /// Covers over an hour of continuous output.
  private static final int COUNT_MAX = 1_000;

  /// Enough to include the timestamp of the last line.
  private static final int TAIL_BYTES = 512;

  /// Identifies the contents of a file by their length and their last bytes.
  public record Contents(long length, ByteBuffer tail) {
    static final Contents EMPTY = new Contents(0, ByteBuffer.allocate(0));

    static Contents of(FileChannel file, long length) throws IOException {
      var tail = ByteBuffer.allocate((int) Math.min(length, TAIL_BYTES));
      file.read(tail, length - tail.capacity());
      return new Contents(length, tail.flip());
    }

    private boolean areIn(Path copy) throws IOException {
      try (FileChannel file = FileChannel.open(copy)) {
        return file.size() >= length && equals(of(file, length));
      } catch (NoSuchFileException | AccessDeniedException unusable) {
        return false;
      }
    }
  }

  private record Point(Contents contents, String token) {}

  private final List<Point> points = new ArrayList<>();

  /// @param token resumes after the changes in `contents`
  public void add(Contents contents, String token) {
    if (!points.isEmpty() && points.getLast().contents().equals(contents)) {
      points.removeLast();
    } else if (points.size() == COUNT_MAX) {
      points.removeFirst();
    }
    points.add(new Point(contents, token));
  }

  public Optional<String> last() {
    return points.isEmpty() ? Optional.empty() : Optional.of(points.getLast().token());
  }

  /// Drops the points whose lines a truncation may have destroyed. Copies are the files in the same
  /// directory whose names begin with the file's name.
  public void rewind(Path truncated) throws IOException {
    Path file = truncated.toAbsolutePath();
    List<Path> copies;
    try (var siblings = Files.list(file.resolveSibling(""))) {
      copies =
          siblings
              .filter(one -> one.toString().startsWith(file.toString()) && Files.isRegularFile(one))
              .toList();
    }
    while (!points.isEmpty() && !survive(points.getLast().contents(), copies)) {
      points.removeLast();
    }
  }

  private static boolean survive(Contents contents, List<Path> copies) throws IOException {
    for (Path copy : copies) {
      if (contents.areIn(copy)) {
        return true;
      }
    }
    return contents.length() == 0;
  }
}
