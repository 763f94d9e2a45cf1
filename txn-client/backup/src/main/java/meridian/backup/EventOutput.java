package meridian.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.exit.ExitCode;

/// Writes the JSON lines of `meridian changes`. It holds the last line back, so that this can carry
/// the token of its revision.
final class EventOutput implements Closeable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BLOCK_BYTES = 64 * 1024;

  /// How every line begins.
  private static final String START = "{\"op\":";

  private final Optional<FileChannel> file;
  private final OutputStream out;
  private Optional<ObjectNode> held = Optional.empty();

  /// @param path a file to append to; empty for standard output
  EventOutput(Optional<Path> path) throws IOException {
    file = path.isPresent() ? Optional.of(open(path.get())) : Optional.empty();
    // System.out would hide a closed pipe.
    out =
        new BufferedOutputStream(
            file.map(Channels::newOutputStream)
                .orElseGet(() -> new FileOutputStream(FileDescriptor.out)),
            BLOCK_BYTES);
  }

  private static FileChannel open(Path path) throws IOException {
    FileChannel file =
        LockedFile.open(path, "another command is writing to " + path + ": name another file");
    if (!START.startsWith(new String(read(file, 0, START.length()), StandardCharsets.UTF_8))) {
      file.close();
      throw new BackupException(
          ExitCode.CANNOT_CREATE, path + " has other content: name a new file");
    }
    Folders.syncParent(path);
    long end = endOfLastLine(file);
    return file.truncate(end).position(end);
  }

  /// A command that was killed may have left part of a line.
  private static long endOfLastLine(FileChannel file) throws IOException {
    for (long end = file.size(); end > 0; end -= BLOCK_BYTES) {
      long start = Math.max(0, end - BLOCK_BYTES);
      int whole = ManifestText.wholeLines(read(file, start, (int) (end - start)));
      if (whole > 0) {
        return start + whole;
      }
    }
    return 0;
  }

  private static byte[] read(FileChannel file, long start, int length) throws IOException {
    return Channels.newInputStream(file.position(start)).readNBytes(length);
  }

  /// Begins a line, for the caller to fill.
  ObjectNode add(String op) throws IOException {
    release();
    held = Optional.of(JSON.createObjectNode().put("op", op));
    return held.get();
  }

  /// Puts a token into the last line of a revision, if it had any.
  void endRevision(Supplier<String> token) throws IOException {
    held.ifPresent(
        line ->
            (line.get("source") instanceof ObjectNode source ? source : line)
                .put("token", token.get()));
    release();
  }

  private void release() throws IOException {
    if (held.isPresent()) {
      out.write(JSON.writeValueAsBytes(held.get()));
      out.write('\n');
      held = Optional.empty();
    }
  }

  void flush() throws IOException {
    out.flush();
  }

  void sync() throws IOException {
    flush();
    if (file.isPresent()) {
      file.get().force(true);
    }
  }

  @Override
  public void close() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }
}
