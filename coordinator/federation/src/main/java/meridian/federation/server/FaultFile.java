package meridian.federation.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import meridian.federation.node.ByzantineFault;

/// For tests: a file that names a server's Byzantine fault. Without the file the server is honest.
final class FaultFile implements Supplier<ByzantineFault> {
  private static final System.Logger LOG = System.getLogger("meridian.federation");
  private static final long READ_NANOS = 50_000_000;

  private final Path file;
  private ByzantineFault fault = ByzantineFault.OFF;
  private String reported = "off";
  private long readNanos = System.nanoTime() - READ_NANOS;

  FaultFile(Path file) {
    this.file = file;
  }

  @Override
  public ByzantineFault get() {
    if (System.nanoTime() - readNanos >= READ_NANOS) {
      readNanos = System.nanoTime();
      try {
        fault =
            Files.exists(file)
                ? ByzantineFault.parse(Files.readString(file).strip())
                : ByzantineFault.OFF;
        report(fault.label());
      } catch (IOException | IllegalArgumentException invalid) {
        report("unchanged: " + invalid.getMessage());
      }
    }
    return fault;
  }

  private void report(String state) {
    if (!state.equals(reported)) {
      reported = state;
      LOG.log(System.Logger.Level.WARNING, "the Byzantine fault in {0} is {1}", file, state);
    }
  }
}
