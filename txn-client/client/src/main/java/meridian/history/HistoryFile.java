package meridian.history;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantLock;
import meridian.files.PrivateFiles;

/// A file with one event per line. Thread-safe.
final class HistoryFile implements Closeable {
  private final ReentrantLock lock = new ReentrantLock();
  private final BufferedWriter out;

  HistoryFile(Path file) throws IOException {
    out = PrivateFiles.DATA.newWriter(file, StandardOpenOption.APPEND);
  }

  void append(Event event) {
    String line = event.toJson();
    lock.lock();
    try {
      out.write(line);
      out.write('\n');
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to the history file: " + e.getMessage(), e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    lock.lock();
    try {
      out.close();
    } finally {
      lock.unlock();
    }
  }
}
