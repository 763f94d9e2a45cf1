package meridian.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.fuzz.Fuzzer;
import meridian.fuzz.Fuzzer.Target;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damaged cluster files.
class ClusterFileFuzzTest {
  private static final String FILE =
      """
      cluster: shop
      regions: [oregon, belgium]
      nodes:
        - {id: 1, region: oregon, host: &here 127.0.0.1, port: 7101}
        - {id: 2, region: belgium, host: *here, port: 7102}
        - {id: 3, region: belgium, host: "::1", port: 7103}
      shards: {split: [g, "0x80"], replicas: 3}
      directory: [1, 2, 3]
      leaders: {follow-load: true, pin: [s1=n2]}
      clocks: {bound: 10ms, prefer: reads}
      """;

  @Test
  void damagedInputIsReadOrRefused(@TempDir Path folder) {
    Path file = folder.resolve("cluster.yaml");
    var target =
        new Target(
            "cluster file",
            Value.utf8(FILE),
            bytes -> ClusterFile.read(Files.write(file, bytes)),
            BadConfig.class);
    Fuzzer.run(chance -> List.of(target));
  }
}
