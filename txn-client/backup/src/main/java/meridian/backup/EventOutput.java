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
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/// Writes the JSON lines of `meridian changes`. It holds the last line back, so that this can carry
/// the token of its revision.
final class EventOutput implements Closeable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BLOCK_BYTES = 64 * 1024;

  private final Optional<FileChannel> file;
  private final Optional<String> earlierToken;
  private final OutputStream out;
  private Optional<ObjectNode> held = Optional.empty();
  private boolean hasWrittenToken;

  /// @param path a file to append to; empty for standard output
  EventOutput(Optional<Path> path) throws IOException {
    Optional<EventFile> opened =
        path.isPresent() ? Optional.of(EventFile.open(path.get())) : Optional.empty();
    file = opened.map(EventFile::channel);
    earlierToken = opened.flatMap(EventFile::lastToken);
    // System.out would hide a closed pipe.
    out =
        new BufferedOutputStream(
            file.map(Channels::newOutputStream)
                .orElseGet(() -> new FileOutputStream(FileDescriptor.out)),
            BLOCK_BYTES);
  }

  /// The last token that an earlier command wrote to the file.
  Optional<String> earlierToken() {
    return earlierToken;
  }

  /// Whether the output is a file from which a restart could not resume.
  boolean lacksToken() {
    return file.isPresent() && earlierToken.isEmpty() && !hasWrittenToken;
  }

  /// Begins a line, for the caller to fill.
  ObjectNode add(String op) throws IOException {
    release();
    held = Optional.of(JSON.createObjectNode().put("op", op));
    return held.get();
  }

  /// Puts a token into the last line of a revision, if it had any.
  void endRevision(Supplier<String> token) throws IOException {
    hasWrittenToken |= held.isPresent();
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
