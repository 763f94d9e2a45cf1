package meridian.server.http;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.URL;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import meridian.admin.HistoryRequest;
import meridian.admin.RecordJson;
import meridian.client.Version;
import meridian.rights.User;
import meridian.server.host.HostedNode;

/// A node's part of a debug bundle.
///
/// The bundle omits the environment, JVM arguments and logs, which may hold secrets. Its statistics
/// contain no keys. The configuration is included with its URLs redacted: a URL may embed a secret,
/// whereas other settings only name the files that hold secrets.
final class DebugFiles {
  private static final Pattern URL = Pattern.compile("(\\w+://)(?:[^/\\s]*@)?([^/?#\\s]*)\\S*");

  private DebugFiles() {}

  /// Returns the contents of the diagnostic files, by file name. May block briefly.
  static SortedMap<String, String> of(HostedNode node) {
    SortedMap<String, String> files = new TreeMap<>();
    files.put("process.txt", process(node));
    files.put("config.yaml", URL.matcher(node.config().effective()).replaceAll("$1$2/REDACTED"));
    files.put("health.json", RecordJson.pretty(HealthRoutes.report(node)));
    files.put("metrics.txt", MetricsRoutes.text(node));
    files.put("stats.json", RecordJson.pretty(StatsRoutes.stats(node, User.UNAUTHENTICATED)));
    files.put(
        "history.json",
        RecordJson.pretty(node.history().select(new HistoryRequest(Optional.of(0L), true))));
    files.put("threads.txt", threads());
    return files;
  }

  private static String process(HostedNode node) {
    return """
        node: %s
        time: %s
        version: %s
        java: %s
        system: %s %s %s
        processors: %s
        maximum heap bytes: %s
        """
        .formatted(
            node.server().self(),
            Instant.now(),
            Version.CURRENT,
            Runtime.version(),
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            System.getProperty("os.arch"),
            Runtime.getRuntime().availableProcessors(),
            Runtime.getRuntime().maxMemory());
  }

  /// Returns a thread dump. It avoids `ThreadInfo.toString`, which truncates stacks, and omits held
  /// locks, whose listing would walk the heap.
  private static String threads() {
    StringBuilder dump = new StringBuilder();
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      dump.append("\"%s\" %s".formatted(thread.getThreadName(), thread.getThreadState()));
      Optional.ofNullable(thread.getLockName()).ifPresent(lock -> dump.append(" on " + lock));
      Optional.ofNullable(thread.getLockOwnerName())
          .ifPresent(owner -> dump.append(" owned by " + owner));
      for (StackTraceElement frame : thread.getStackTrace()) {
        dump.append("\n\tat ").append(frame);
      }
      dump.append("\n\n");
    }
    return dump.toString();
  }
}
