package meridian.backup.feed;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Writes the JSON lines of `meridian changes`. The latest line is held back, so that a resume
/// token can be added to the last line of each revision.
public final class EventOutput implements Closeable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BLOCK_BYTES = 64 * 1024;

  private final long rotateBytes;

  /// Standard output, opened directly because `System.out` would hide a closed pipe.
  private final OutputStream standardOutput = new FileOutputStream(FileDescriptor.out);

  /// Whole lines that are not written yet.
  private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

  private Optional<EventFile> file;
  private long fileBytes;
  private Optional<ObjectNode> held = Optional.empty();
  private Optional<String> lastToken;
  private Optional<Rotation> lastRotation = Optional.empty();

  /// The token after which a new file was begun, and that file's first modification time.
  record Rotation(String token, long millis) {}

  /// @param path a file to append to; empty for standard output
  /// @param rotateBytes once the file has this size, it is rotated at the end of a revision
  public EventOutput(Optional<Path> path, long rotateBytes) throws IOException {
    this.rotateBytes = rotateBytes;
    file = path.isPresent() ? Optional.of(EventFile.open(path.get())) : Optional.empty();
    fileBytes = file.isPresent() ? file.get().channel().position() : 0;
    lastToken = file.flatMap(EventFile::lastToken);
  }

  /// The last token of the output, which an earlier command may have written.
  public Optional<String> lastToken() {
    return lastToken;
  }

  Optional<Rotation> lastRotation() {
    return lastRotation;
  }

  /// Whether the output is a file that has no resume token yet.
  public boolean lacksToken() {
    return file.isPresent() && lastToken.isEmpty();
  }

  /// Identifies what was flushed to the current file.
  public SyncPoints.Contents contents() throws IOException {
    return file.isPresent()
        ? SyncPoints.Contents.of(file.get().channel(), fileBytes)
        : SyncPoints.Contents.EMPTY;
  }

  /// Begins a line, for the caller to fill.
  public ObjectNode add(String op) throws IOException {
    release();
    held = Optional.of(JSON.createObjectNode().put("op", op));
    return held.get();
  }

  /// Ends a revision, and adds a resume token to its last line if it produced any lines.
  public void endRevision(Supplier<String> token) throws IOException {
    if (held.isPresent()) {
      ObjectNode line = held.get();
      lastToken = Optional.of(token.get());
      (line.get("source") instanceof ObjectNode source ? source : line)
          .put("token", lastToken.get());
    }
    release();
    if (file.isPresent() && fileBytes + pending.size() >= rotateBytes) {
      flush();
      file = Optional.of(file.get().rotate());
      fileBytes = 0;
      lastRotation =
          Optional.of(new Rotation(token.get(), file.get().path().toFile().lastModified()));
    }
  }

  private void release() throws IOException {
    if (held.isPresent()) {
      pending.write(JSON.writeValueAsBytes(held.get()));
      pending.write('\n');
      held = Optional.empty();
    }
    if (pending.size() >= BLOCK_BYTES) {
      flush();
    }
  }

  public void flush() throws IOException {
    if (file.isPresent()) {
      file.get().append(pending.toByteArray());
      fileBytes += pending.size();
    } else {
      pending.writeTo(standardOutput);
    }
    pending.reset();
  }

  public void sync() throws IOException {
    flush();
    if (file.isPresent()) {
      file.get().sync();
    }
  }

  @Override
  public void close() throws IOException {
    if (file.isPresent()) {
      file.get().channel().close();
    }
  }
}
