package meridian.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures the reachable objects of other JVMs, which forces a full collection.
final class LiveHeap {
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  private LiveHeap() {}

  static double kibibytes(List<ProcessHandle> processes, Path folder)
      throws CannotMeasure, IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    long bytes = 0;
    for (ProcessHandle process : processes) {
      Matcher total =
          TOTAL.matcher(
              Child.run(List.of(jcmd, Long.toString(process.pid()), "GC.class_histogram"), folder));
      if (!total.find()) {
        throw new CannotMeasure("jcmd printed no heap size for process " + process.pid());
      }
      bytes += Long.parseLong(total.group(1));
    }
    return bytes / 1024.0;
  }
}
