package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.node.PutLoad.Counts;
import meridian.federation.node.PutLoad.Distance;
import meridian.federation.replica.ReplicaMessage;
import meridian.model.ShardId;
import meridian.node.Envelope;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Counts signatures, verifications and syncs under both versions of the rules (rules A7, V9, V10).
/// The output is the table in the benchmarks.
@Tag("slow")
class SignatureCountsTest {
  private static Counts count(int rules, Distance distance, int shards, int clients) {
    long millis = (distance == Distance.NEAR ? 60L : 1_500L) * (clients == 1 ? 2 : 1);
    Counts counts = new PutLoad(rules, distance, shards).start(clients, shards).measure(millis);
    double puts = (double) counts.puts();
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %d | %d | %.1f | %.2f | %.2f | %.2f | %.1f |%n",
        distance,
        shards,
        clients,
        rules,
        puts / counts.blocks(),
        counts.signatures() / puts,
        counts.verifications() / puts,
        counts.syncs() / puts,
        counts.meanMicros() / 1e3);
    assertTrue(counts.puts() > 2L * clients, counts::toString);
    return counts;
  }

  private static void assertAtMost(double ratio, long count, long base) {
    assertTrue(count <= ratio * base, count + " exceeds " + ratio + " times " + base);
  }

  @Test
  void aPutAcrossRegionsTakesTwoSignaturesAtMost() {
    checkAcrossRegions(Distance.REGIONS);
  }

  @Test
  void nearbyShardsSignInStep() {
    checkNearby(4, 0.7);
  }

  @Test
  void aLoneClientDoesNotWait() {
    checkLoneClient(Distance.REGIONS);
  }

  @Test
  @Tag("extended")
  void otherLayoutsShareSignaturesToo() {
    checkAcrossRegions(Distance.REGIONS_WITHOUT_FAST_PATH);
    checkNearby(1, 0.32);
    checkNearby(16, 1.1);
    checkLoneClient(Distance.NEAR);
  }

  private static void checkAcrossRegions(Distance distance) {
    Counts alone = count(1, distance, 4, 64);
    Counts shared = count(2, distance, 4, 64);
    assertAtMost(2, shared.signatures(), shared.puts());
    assertAtMost(3, shared.verifications(), shared.signatures());
    assertAtMost(0.4, shared.syncs(), alone.syncs());
    assertAtMost(1.15, shared.meanMicros(), alone.meanMicros());
  }

  private static void checkNearby(int shards, double signaturesPerPut) {
    Counts alone = count(1, Distance.NEAR, shards, 64);
    Counts shared = count(2, Distance.NEAR, shards, 64);
    assertAtMost(signaturesPerPut, shared.signatures(), shared.puts());
    assertAtMost(1, shared.meanMicros(), alone.meanMicros() + 3_000);
  }

  private static void checkLoneClient(Distance distance) {
    // Syncs take a random time, which moves the mean slightly.
    assertAtMost(
        1, count(2, distance, 4, 1).meanMicros(), count(1, distance, 4, 1).meanMicros() + 300);
  }

  @Test
  void aStalledShardIsNotAwaited() {
    var load = new PutLoad(2, Distance.NEAR, 2);
    load.world
        .network()
        .tamper(
            (_, _, message) ->
                message instanceof Envelope envelope
                        && EnvelopeCodec.open(envelope)
                            instanceof
                            ReplicaMessage.Consensus(ShardId shard, AgreementMessage.Prepare _)
                        && shard.number() == 2
                    ? List.of()
                    : List.of(0L));
    load.world.runUntil(1_400_000);
    assertAtMost(
        1.2,
        load.start(32, 1).measure(80).meanMicros(),
        count(2, Distance.NEAR, 1, 32).meanMicros());
  }
}
