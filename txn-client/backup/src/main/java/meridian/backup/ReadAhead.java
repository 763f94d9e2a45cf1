package meridian.backup;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.exit.ExitCode;

/// Opens files before they are needed, to hide the latency of S3. Downloads wait in temporary
/// files, not in the heap.
final class ReadAhead implements AutoCloseable {
  static final int FILES_MAX = 16;

  private final Folder folder;
  private final Iterator<String> names;
  private final Queue<CompletableFuture<InputStream>> opening = new ArrayDeque<>();

  ReadAhead(Folder folder, Iterator<String> names) {
    this.folder = folder;
    this.names = names;
  }

  /// Returns the next file. A later file's error is reported only in its turn.
  InputStream next() throws IOException {
    while (opening.size() < FILES_MAX && names.hasNext()) {
      opening.add(open(names.next()));
    }
    try {
      return opening.remove().get();
    } catch (ExecutionException failed) {
      throw Together.thrown(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }

  private CompletableFuture<InputStream> open(String name) {
    var opened = new CompletableFuture<InputStream>();
    Thread.startVirtualThread(
        () -> {
          try {
            InputStream file = folder.read(name);
            if (!opened.complete(file)) {
              file.close();
            }
          } catch (IOException | RuntimeException | Error failure) {
            opened.completeExceptionally(failure);
          }
        });
    return opened;
  }

  @Override
  public void close() throws IOException {
    for (CompletableFuture<InputStream> unused : opening) {
      if (!unused.cancel(false) && !unused.isCompletedExceptionally()) {
        unused.resultNow().close();
      }
    }
  }
}
