package meridian.server;

import java.util.ArrayList;
import java.util.List;
import meridian.runtime.grpc.ConnectionBudget;

/// Checks the file limit, heap size and operating system, for warnings at server startup.
record EnvironmentCheck(long filesMax, long heapBytes, String system) {
  /// The recommended open-file limit, which covers the connection limits of all ports.
  private static final long FILES_MIN = 16_384;

  /// The recommended heap size: twice the unflushed writes that backpressure allows.
  private static final long HEAP_MIB_MIN = 256;

  static EnvironmentCheck ofProcess() {
    return new EnvironmentCheck(
        ConnectionBudget.filesMax(),
        Runtime.getRuntime().maxMemory(),
        System.getProperty("os.name", ""));
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (filesMax < FILES_MIN) {
      warnings.add(
          "the limit of %d open files allows only %d connections: raise `ulimit -n` to %d or more"
              .formatted(filesMax, ConnectionBudget.connectionsFor(filesMax), FILES_MIN));
    }
    // Some collectors report a few percent less than -Xmx.
    if ((heapBytes >> 20) < HEAP_MIB_MIN * 7 / 8) {
      warnings.add(
          "a heap of %d MiB can fill up under heavy writes: set MERIDIAN_JAVA_HEAP or -Xmx to %dm or more"
              .formatted(heapBytes >> 20, HEAP_MIB_MIN));
    }
    if (system.startsWith("Mac")) {
      warnings.add("macOS is not tested: use Linux in production");
    }
    return warnings;
  }
}
