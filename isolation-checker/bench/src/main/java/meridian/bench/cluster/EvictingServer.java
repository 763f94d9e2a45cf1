package meridian.bench.cluster;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.Main;
import meridian.exit.ExitCode;
import meridian.launch.ChildProcess;

/// Runs a server that keeps evicting its own state files from the page cache, as if they were far
/// larger than memory. Linux only.
public final class EvictingServer {
  private static final String INTERVAL_MILLIS = "meridian.bench.evictMillis";
  private static final String STATE_FILE = ".table";
  private static final int POSIX_FADV_DONTNEED = 4;

  private final MethodHandle fadvise =
      function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);

  private EvictingServer() {}

  /// Returns the command that runs `meridian` with this heap. An interval of zero evicts nothing.
  public static List<String> command(int heapMebibytes, Duration interval) {
    List<String> command = new ArrayList<>(ChildProcess.java());
    command.addAll(
        List.of(
            "-Xmx" + heapMebibytes + "m",
            "-D" + INTERVAL_MILLIS + "=" + interval.toMillis(),
            "-cp",
            System.getProperty("java.class.path"),
            EvictingServer.class.getName()));
    return command;
  }

  public static void main(String[] arguments) {
    long millis = Long.getLong(INTERVAL_MILLIS, 0);
    if (millis > 0) {
      var evictor = new EvictingServer();
      Thread.ofPlatform().name("evictor").daemon().start(() -> evictor.run(millis));
    }
    Main.main(arguments);
  }

  private void run(long millis) {
    try {
      while (true) {

        evict();
        Thread.sleep(millis);
      }
    } catch (Throwable failure) {
      // Without eviction the benchmark would report the speed of memory.
      System.err.println("meridian: cannot evict the state: " + failure);
      Runtime.getRuntime().halt(ExitCode.IO);
    }
  }

  private void evict() throws Throwable {
    try (var descriptors =
        Files.newDirectoryStream(Path.of("/proc/self/fd"), EvictingServer::isState)) {
      for (Path descriptor : descriptors) {
        var _ =
            (int)
                fadvise.invokeExact(
                    Integer.parseInt(descriptor.getFileName().toString()),
                    0L,
                    0L,
                    POSIX_FADV_DONTNEED);
      }
    }
  }

  private static boolean isState(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().endsWith(STATE_FILE);
    } catch (IOException closed) {
      return false;
    }
  }

  @SuppressWarnings("restricted") // The launcher enables native access.
  private static MethodHandle function(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }
}
