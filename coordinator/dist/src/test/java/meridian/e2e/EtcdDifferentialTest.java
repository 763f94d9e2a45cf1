package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Runs [EtcdComparison]s. One mostly waits for its single request, so `-Detcd.seeds` of them share
/// the `-Detcd.requests`, and run at once. `-Detcd.seed` is the first seed.
@Tag("slow")
class EtcdDifferentialTest {
  private static final int REQUESTS = Integer.getInteger("etcd.requests", 3_000);
  private static final int SEEDS = Integer.getInteger("etcd.seeds", 2);
  private static final long FIRST_SEED = Long.getLong("etcd.seed", 1);

  @Test
  @Timeout(14_400)
  void theGatewaysAnswerLikeEtcd(@TempDir Path folder) throws Exception {
    Programs.find("etcd");
    List<Callable<Long>> runs =
        LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
            .<Callable<Long>>mapToObj(seed -> () -> compare(folder, seed))
            .toList();
    try (var threads = Executors.newFixedThreadPool(SEEDS)) {
      assertAll(threads.invokeAll(runs).stream().<Executable>map(run -> run::get));
    }
  }

  private static long compare(Path folder, long seed) throws Exception {
    Path own = Files.createDirectory(folder.resolve("seed" + seed));
    new EtcdComparison(seed).run(own, Math.ceilDiv(REQUESTS, SEEDS));
    return seed;
  }
}
