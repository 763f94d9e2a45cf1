package meridian.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Linux's scheduling and I/O counters for a set of processes. Empty on other systems.
///
/// @param threads the counters of each thread, by its directory in `/proc`
/// @param dirtiedBytes the size of the page cache's folios that writes have made dirty. A folio may
///   be many times larger than the write
/// @param passedBytes the bytes passed to write calls, including some on sockets
/// @param readBytes the bytes read from storage
/// @param deviceBytes the bytes written to all disks, by any process
public record KernelCounters(
    Map<Path, OfThread> threads,
    OptionalLong dirtiedBytes,
    OptionalLong passedBytes,
    OptionalLong readBytes,
    OptionalLong deviceBytes) {
  private static final int WRITTEN_SECTORS_FIELD = 6;
  private static final int SECTOR_BYTES = 512;
  private static final Pattern COMPILER = Pattern.compile("^Name:\\s+C[12] Compiler");
  private static final Pattern WAITS = Pattern.compile("(?m)^voluntary_ctxt_switches:\\s+(\\d+)");
  private static final Pattern PREEMPTIONS =
      Pattern.compile("nonvoluntary_ctxt_switches:\\s+(\\d+)");
  private static final Pattern DIRTIED = Pattern.compile("(?m)^write_bytes: (\\d+)");
  private static final Pattern PASSED = Pattern.compile("(?m)^wchar: (\\d+)");
  private static final Pattern READ = Pattern.compile("(?m)^read_bytes: (\\d+)");
  private static final Pattern CPU_NANOS = Pattern.compile("^(\\d+)");

  /// @param compilerNanos the thread's CPU time if it is a JIT compiler, otherwise 0
  /// @param waits voluntary context switches
  /// @param preemptions involuntary context switches
  public record OfThread(long compilerNanos, long waits, long preemptions) {
    private static final OfThread NEW = new OfThread(0, 0, 0);
  }

  public static KernelCounters of(List<ProcessHandle> processes) {
    Map<Path, OfThread> threads = new HashMap<>();
    List<String> io = new ArrayList<>();
    for (ProcessHandle process : processes) {
      Path directory = Path.of("/proc", Long.toString(process.pid()));
      read(directory.resolve("io")).ifPresent(io::add);
      for (Path task : list(directory.resolve("task"))) {
        read(task.resolve("status")).ifPresent(status -> threads.put(task, thread(task, status)));
      }
    }
    return new KernelCounters(
        threads,
        sum(DIRTIED, io),
        sum(PASSED, io),
        sum(READ, io),
        deviceBytes(Path.of("/sys/block")));
  }

  /// Sums the writes of physical disks. Loop, RAID and mapped devices have no `device`, and would
  /// count them twice.
  static OptionalLong deviceBytes(Path blockDevices) {
    return list(blockDevices).stream()
        .filter(disk -> Files.exists(disk.resolve("device")))
        .flatMap(disk -> read(disk.resolve("stat")).stream())
        .map(stat -> stat.strip().split("\\s+", -1)[WRITTEN_SECTORS_FIELD])
        .mapToLong(sectors -> SECTOR_BYTES * Long.parseLong(sectors))
        .reduce(Long::sum);
  }

  private static OptionalLong sum(Pattern counter, List<String> files) {
    return files.stream().mapToLong(text -> number(counter, text)).reduce(Long::sum);
  }

  /// Returns the bytes written to files since an earlier sample. Linux has no such counter for a
  /// process, so this is the smaller of two that overstate it.
  public OptionalLong writtenSince(KernelCounters before) {
    return LongStream.concat(
            growth(before.dirtiedBytes, dirtiedBytes), growth(before.passedBytes, passedBytes))
        .min();
  }

  public OptionalLong readSince(KernelCounters before) {
    return growth(before.readBytes, readBytes).findAny();
  }

  private static LongStream growth(OptionalLong before, OptionalLong after) {
    return before.stream().flatMap(first -> after.stream().map(last -> last - first));
  }

  /// Returns a counter's increase since an earlier sample. Increases are summed per thread, because
  /// a thread's counters disappear when it exits.
  public OptionalLong since(KernelCounters before, ToLongFunction<OfThread> counter) {
    return threads.entrySet().stream()
        .mapToLong(
            now ->
                counter.applyAsLong(now.getValue())
                    - counter.applyAsLong(before.threads.getOrDefault(now.getKey(), OfThread.NEW)))
        .filter(growth -> growth >= 0)
        .reduce(Long::sum);
  }

  private static OfThread thread(Path task, String status) {
    String schedule =
        COMPILER.matcher(status).find() ? read(task.resolve("schedstat")).orElse("") : "";
    return new OfThread(
        number(CPU_NANOS, schedule), number(WAITS, status), number(PREEMPTIONS, status));
  }

  private static long number(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (IOException absent) {
      return List.of();
    }
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (IOException absent) {
      return Optional.empty();
    }
  }
}
