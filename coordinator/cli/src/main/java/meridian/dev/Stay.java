package meridian.dev;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.config.BadConfig;
import meridian.runtime.NodeDriver;

/// The cluster of one `dev` and its files, and what becomes of them in the end: whether that comes
/// by itself or by a signal, and however early. Any thread may call.
final class Stay implements AutoCloseable {
  private final Path data;
  private final boolean keeps;
  private final Optional<PrintWriter> out;

  /// Whether the files go at the end. Those that were made for this run go in any case until a
  /// cluster has started on them.
  private boolean removes;

  private Optional<Runnable> stopCluster = Optional.empty();
  private boolean isOver;

  /// @param data the folder that has all files
  /// @param isNew whether it was made for this run
  /// @param keeps whether the files of a cluster that has run stay
  /// @param out where to say so; nowhere if nobody reads it
  Stay(Path data, boolean isNew, boolean keeps, Optional<PrintWriter> out) {
    this.data = data;
    this.removes = isNew;
    this.keeps = keeps;
    this.out = out;
  }

  /// Starts a cluster, which runs until it is closed or this is.
  ///
  /// @throws IOException if a port cannot be had
  /// @throws meridian.storage.StoreUnusable if a data directory cannot be used
  synchronized DevCluster start(DevPlan plan) throws IOException {
    checkNotOver();
    DevCluster started = DevCluster.start(plan, NodeDriver.HALT);
    own(started::close);
    return started;
  }

  /// Starts the federation that the folder has.
  synchronized DevFederation startFederation() throws IOException, BadConfig {
    checkNotOver();
    var started = new DevFederation(data, NodeDriver.HALT);
    own(started::close);
    return started;
  }

  private void checkNotOver() throws IOException {
    if (isOver) {
      throw new IOException("stopped before the cluster had started");
    }
  }

  private void own(Runnable stop) {
    stopCluster = Optional.of(stop);
    removes = !keeps;
  }

  /// Has a signal that stops the process end this first.
  ///
  /// @param then done after that, unless this had ended before
  void endOnSignal(Runnable then) {
    Thread end =
        new Thread(
            () -> {
              if (end()) {
                then.run();
              }
            },
            "meridian-stop");
    Runtime.getRuntime().addShutdownHook(end);
  }

  @Override
  public void close() {
    end();
  }

  /// @return whether this was not over yet
  private synchronized boolean end() {
    if (isOver) {
      return false;
    }
    isOver = true;
    stopCluster.ifPresent(Runnable::run);
    if (removes) {
      remove(data);
    } else if (stopCluster.isPresent()) {
      out.ifPresent(
          to -> {
            to.println("The files stay: meridian dev --data " + data + " reuses them.");
            to.flush();
          });
    }
    return true;
  }

  /// Removes a folder with all that is in it, if it is there.
  static void remove(Path folder) {
    if (Files.notExists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException leftOver) {
      // It is in the folder for temporary files, which somebody empties.
    }
  }
}
