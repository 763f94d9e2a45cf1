package meridian.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Counts the page faults of this process that have waited for a disk. The count detects page cache
/// misses more reliably than read latency, which also rises when the processor is busy.
public final class PageFaults {
  private static final Path STAT = Path.of("/proc/self/stat");
  private static final boolean IS_REPORTED = Files.isReadable(STAT);

  /// The position of `majflt` after the command's name; see proc_pid_stat(5).
  private static final int FIELD = 9;

  private PageFaults() {}

  /// Returns the number of major page faults, or zero if the system does not report them.
  public static long count() {
    try {
      return IS_REPORTED ? parse(Files.readString(STAT, StandardCharsets.ISO_8859_1)) : 0;
    } catch (IOException unreadable) {
      return 0;
    }
  }

  static long parse(String stat) {
    return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", FIELD + 2)[FIELD]);
  }
}
