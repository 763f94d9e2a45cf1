package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.chain.Encoder;
import meridian.coordinate.CoordinatorLimits;
import meridian.federation.entry.MemberIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.TestParts;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.node.Stamp;
import meridian.storage.lmdb.StoredRecords;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A faulty member floods every shard of a server whose heap holds a third of the flood. The server
/// reaches no quorum, so nothing leaves its queues.
@Tag("slow")
class MemoryCapTest {
  private static final int SHARDS = 48;
  private static final NodeId FAULTY = new NodeId(4);
  private static final Now NOW = new Now(0, TestParts.START_MILLIS * 1_000);
  private static final Configuration FIRST =
      TestFederation.configuration(
          4, IntStream.rangeClosed(2, SHARDS).mapToObj(shard -> key(shard, 0)).toArray(Key[]::new));

  @Test
  void aFloodOfAllShardsFitsInASmallHeap(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                MemoryCapTest.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(server.waitFor(2, TimeUnit.MINUTES));
      assertEquals(0, server.exitValue(), Files.readString(output));
    } finally {
      server.destroyForcibly();
    }
  }

  static void main() {
    var node =
        new FederatedNode(
            new ServerIdentity(
                FIRST,
                SignatureScheme.SIMULATED,
                TestFederation.member(1),
                new NodeId(1),
                TestFederation.signer(1)),
            new MemoryRecords().open(),
            new MemoryDisk(new StoredRecords()).openState(),
            CoordinatorLimits.DEFAULT,
            new SplittableRandom(1));
    for (int number = 1; number <= SHARDS; number++) {
      var shard = new ShardId(number);
      List<Value> requests = List.of(largeRequest(shard));
      var out = new Effects();
      for (boolean forwarded : List.of(false, true)) {
        node.step(
            new Input.Deliver(
                FAULTY,
                Stamp.NONE,
                Envelopes.wrap(new ReplicaMessage.Submit(shard, forwarded, requests))),
            NOW,
            out);
      }
      node.finish(NOW, out);
    }
    assertEquals(0, node.rejectedMessages());
  }

  /// Small reads take ten times as much memory as their encoding.
  private static Value largeRequest(ShardId shard) {
    TxnPart part =
        TestParts.part(
            MemberIds.tag(new TxnId(Timestamp.ofMillis(TestParts.START_MILLIS), 0, 0, 0), 4),
            shard,
            List.of(shard),
            IntStream.range(0, 12_000)
                .mapToObj(i -> new Observed(KeyRange.point(key(shard.number(), i)), 0))
                .toList(),
            List.of(
                new Write.Put(
                    key(shard.number(), 0), Value.wrap(new byte[Limits.VALUE_BYTES_MAX]))));
    SignedRequest signed =
        SignedRequest.sign(
                List.of(new Request.Vote(part)),
                new Committee(TestFederation.domain(FIRST), FIRST, shard),
                FAULTY,
                TestFederation.signer(4))
            .getFirst();
    return Value.wrap(Encoder.encode(signed::write));
  }

  private static Key key(int shard, int index) {
    return Key.wrap(new Encoder().u8(shard).i32(index).toBytes());
  }
}
