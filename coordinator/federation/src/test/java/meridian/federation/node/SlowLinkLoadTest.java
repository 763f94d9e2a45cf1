package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import meridian.federation.membership.TestFederation;
import meridian.federation.testbed.SlowLink;
import meridian.model.*;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.simulate.kernel.Observer;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests client load on simulated servers that are connected by slow links (rules V6, V7).
@Tag("slow")
@Tag("extended")
class SlowLinkLoadTest {
  private static final NodeId CLIENT = new NodeId(1L << 41);
  private static final long BYTES_PER_SECOND = 60_000;

  private record Sent(int second, List<Write> writes) {}

  private final SimulatedFederation federation =
      new SimulatedFederation(TestFederation.configuration(4, Key.utf8("m")), false);
  private final Map<List<Long>, SlowLink> links = new HashMap<>();
  private final Map<Long, Sent> sent = new TreeMap<>();
  private final Map<Long, ClientMessage.Reply> replies = new TreeMap<>();
  private long lastId = 1L << 30;
  private int second;

  SlowLinkLoadTest() {
    federation
        .world()
        .observe(
            new Observer() {
              @Override
              public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
                if (to.equals(CLIENT) && message instanceof ClientMessage.Reply reply) {
                  replies.put(reply.id(), reply);
                }
              }
            });
  }

  @Test
  void oneHugeTransactionAcrossShards() {
    federation.machine(4).crash();
    limitThirdServer();
    run(
        "across",
        240,
        s -> {
          if (s == 0) {
            commit(1, 60, 100_000, 30, "a", "z");
          }
        });
  }

  @Test
  void aBurstOfPartsThatFillsABlock() {
    federation.machine(4).crash();
    limitThirdServer();
    run("burst", 240, this::burst);
  }

  private void burst(int s) {
    for (int i = 0; s == 0 && i < 90; i++) {
      commit(1 + i % 3, 60, 60_000, 1, "a");
    }
  }

  private void commit(int server, int timeoutSeconds, int bytes, int count, String... prefixes) {
    long id = ++lastId;
    List<Write> writes = new ArrayList<>();
    for (String prefix : prefixes) {
      for (int i = 0; i < count; i++) {
        writes.add(
            new Write.Put(Key.utf8(prefix + id + "/" + (100 + i)), Value.utf8("v".repeat(bytes))));
      }
    }
    sent.put(id, new Sent(second, writes));
    federation
        .machine(server)
        .arrive(
            new Input.Deliver(
                CLIENT,
                ClockStamp.NONE,
                new ClientMessage.Commit(
                    id,
                    federation.newTxn(),
                    List.of(),
                    writes,
                    Timestamp.ZERO,
                    timeoutSeconds * 1_000_000L)));
  }

  private static boolean isCommitted(ClientMessage.Reply reply) {
    return reply instanceof ClientMessage.Ended ended
        && ended.outcome() instanceof Outcome.Committed;
  }

  /// Probes each shard while a load runs, and then reads the transactions back.
  private void run(String name, int seconds, IntConsumer load) {
    List<Map<Long, Integer>> probes = List.of(new TreeMap<>(), new TreeMap<>());
    for (second = 0; second < seconds; second++) {
      load.accept(second);
      for (int shard = 0; shard < 2 && second % 10 == 1; shard++) {
        commit(2, 10, 10, 1, shard == 0 ? "c" : "x");
        probes.get(shard).put(lastId, second);
      }
      federation.run(1_000);
    }
    StringBuilder result = new StringBuilder(name + " (a probe per 10 s; + means committed)");
    boolean isHealthy = true;
    for (var ofShard : probes) {
      StringBuilder line = new StringBuilder();
      ofShard.keySet().forEach(id -> line.append(isCommitted(replies.get(id)) ? '+' : '.'));
      result.append("\n  ").append(line);
      isHealthy &= line.indexOf(".".repeat(15)) < 0;
    }
    result.append(
        "\n  committed %d of %d; views %s, %s; %d MB on the slow links"
            .formatted(
                replies.values().stream().filter(SlowLinkLoadTest::isCommitted).count(),
                sent.size(),
                federation.node(2).replica(new ShardId(1)).orElseThrow().agreement().view(),
                federation.node(2).replica(new ShardId(2)).orElseThrow().agreement().view(),
                links.values().stream().mapToLong(SlowLink::carriedBytes).sum() / 1_000_000));
    assertEquals(List.of(), federation.node(2).evidence());
    assertTrue(isHealthy, "a shard has halted for 150 s or more: " + result);
    sent.forEach(
        (id, txn) -> {
          if (txn.writes.size() > 1 || id % 16 == 0) {
            int found =
                federation.get(2, txn.writes.getFirst().key().toUtf8()).size()
                    + federation.get(2, txn.writes.getLast().key().toUtf8()).size();
            assertTrue(found != 1, "half a transaction");
            if (replies.get(id) instanceof ClientMessage.Ended ended) {
              assertTrue(!isCommitted(ended) || found == 2, "lost");
              assertTrue(
                  !(ended.outcome() instanceof Outcome.Aborted) || found == 0,
                  "aborted, but visible");
            }
          }
        });
  }

  private void limitThirdServer() {
    federation.run(15_000);
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) -> {
              if (!(message instanceof Envelope envelope)
                  || from.equals(to)
                  || (from.number() != 3 && to.number() != 3)) {
                return List.of(0L);
              }
              long now = federation.world().nowMicros();
              return links
                  .computeIfAbsent(
                      List.of(from.number(), to.number()), _ -> new SlowLink(BYTES_PER_SECOND))
                  .send(envelope.body(), now)
                  .stream()
                  .mapToObj(due -> due - now)
                  .toList();
            });
  }
}
