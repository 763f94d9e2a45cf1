package meridian.storage.wal;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.storage.cells.SingleWriterVariable;

/// Runs background tasks as late as possible, and counts the writes of the committing thread.
final class LazyLogFiles implements LogFiles {
  private final LogFiles files;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean isInBackground;
  long foregroundBytes;
  long foregroundWrites;

  LazyLogFiles(LogFiles files) {
    this.files = files;
  }

  @Override
  public <T> Supplier<T> inBackground(Supplier<T> task) {
    CompletableFuture<T> result = CompletableFuture.supplyAsync(task, tasks::add);
    return () -> {
      isInBackground = true;
      while (!result.isDone()) {
        tasks.remove().run();
      }
      isInBackground = false;
      return result.join();
    };
  }

  @Override
  public Output open(String name) {
    Output file = files.open(name);
    return new Output() {
      @Override
      public void write(long position, byte[] bytes, int length) {
        foregroundBytes += isInBackground ? 0 : length;
        foregroundWrites += isInBackground ? 0 : 1;
        file.write(position, bytes, length);
      }

      @Override
      public void close() {
        file.close();
      }
    };
  }

  @Override
  public List<String> list() {
    return files.list();
  }

  @Override
  public long size(String name) {
    return files.size(name);
  }

  @Override
  public byte[] read(String name, long position, int length) {
    return files.read(name, position, length);
  }

  @Override
  public void rename(String from, String to) {
    files.rename(from, to);
  }

  @Override
  public boolean delete(String name) {
    return files.delete(name);
  }

  @Override
  public void syncDirectory() {
    files.syncDirectory();
  }

  @Override
  public <T> SingleWriterVariable<T> publish(T initial) {
    return files.publish(initial);
  }

  @Override
  public String location() {
    return files.location();
  }

  @Override
  public void close() {
    files.close();
  }
}
