package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;
import meridian.federation.entry.Entry;
import meridian.federation.node.PutLoad.Distance;
import meridian.ledger.format.Hash;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Counts the work that batches cannot share, in all four servers together (rules Z11, Z12). The
/// output is a table in the page on simulated costs.
@Isolated
@Tag("slow")
class TransactionCostsTest {
  private static final int SHARDS = 4;

  private record Costs(double hashes, double decodings, double searches) {}

  @TempDir private Path folder;

  @Test
  void aPutTakesFewHashesAndNoSearch() throws IOException {
    Costs costs = measure("put", new PutLoad(3, Distance.NEAR, SHARDS));
    assertTrue(
        costs.hashes < 28 && costs.decodings < 0.5 && costs.searches < 0.15, costs::toString);
  }

  @Test
  void aTransactionOfTwoShardsTakesFewHashesAndNoSearch() throws IOException {
    Costs costs = measure("two shards", new PutLoad(3, Distance.NEAR, SHARDS).acrossTwoShards());
    assertTrue(costs.hashes < 170 && costs.decodings < 2 && costs.searches < 0.3, costs::toString);
  }

  private Costs measure(String name, PutLoad load) throws IOException {
    Path file = folder.resolve("hashes.jfr");
    double transactions;
    try (var recording = new Recording()) {
      recording
          .enable("jdk.MethodTiming")
          .with("filter", Hash.class.getName() + "::of;" + Entry.class.getName() + "::decode")
          .with("period", "endChunk");
      transactions = load.start(512, SHARDS).measure(40, recording::start).puts();
      recording.stop();
      recording.dump(file);
    }
    List<RecordedEvent> events = RecordingFile.readAllEvents(file);
    var costs =
        new Costs(
            calls(events, "of") / transactions,
            calls(events, "decode") / transactions,
            load.searches() / transactions);
    System.out.printf(
        Locale.ROOT,
        "|%s|%.0f|%.2f|%.2f|%,.0f|%n",
        name,
        costs.hashes,
        costs.decodings,
        costs.searches,
        load.writtenBytes() / transactions);
    assertTrue(costs.hashes > 1 && costs.decodings > 0 && transactions > 1_000, costs::toString);
    return costs;
  }

  private static long calls(List<RecordedEvent> events, String method) {
    return events.stream()
        .filter(event -> event.hasField("invocations"))
        .filter(event -> event.<RecordedMethod>getValue("method").getName().equals(method))
        .mapToLong(event -> event.getLong("invocations"))
        .max()
        .orElseThrow();
  }
}
