package meridian.participant.turn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.txn.Reading;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

class TurnQueuesTest {
  private static final Key KEY = Key.utf8("k");
  private static final Now START = new Now(0, 0);

  private final TurnQueues queues = new TurnQueues((_, _, _) -> Optional.empty());

  private static TxnId txn(int number) {
    return new TxnId(Timestamp.ZERO, 1, number, 0);
  }

  private List<Turns.Answer> claim(int txn, int step, Turns.Terms terms, List<Key> keys, Now now) {
    queues.claim(
        new ParticipantMessage.ReadRequest(
            new ShardId(1),
            1,
            txn,
            List.of(),
            Reading.Mode.LEADER,
            Timestamp.ZERO,
            false,
            Optional.of(new Turns.Claim(txn(txn), step, keys, terms, false))),
        new NodeId(1),
        now);
    return Loops.map(queues.takeReady(), TurnQueues.Ready::answer);
  }

  private List<Turns.Answer> claim(int txn) {
    return claim(txn, 1, Turns.Terms.FIRM, List.of(KEY), START);
  }

  @Test
  void aFullQueueAnswersWithoutATurn() {
    IntStream.range(0, 30_000).forEach(this::claim);
    assertEquals(List.of(Turns.Answer.NONE), claim(30_000));
    assertTrue(queues.sizeBytes() <= TurnQueues.BYTES_MAX);
  }

  @Test
  void lateMessagesDoNotRestoreTheTurnsOfACommit() {
    claim(1);
    queues.committed(txn(1));
    queues.renew(
        new Turns.Renewal(txn(1), 1, List.of(KEY), List.of(), true, List.of(), List.of()), START);
    assertEquals(List.of(Turns.Answer.NONE), claim(1));
    assertEquals(List.of(KEY), claim(2).getFirst().granted());
  }

  private List<Turns.Answer> share(int txn) {
    return claim(txn, 1, Turns.Terms.FIRM.shared(true), List.of(KEY), START);
  }

  private void renewShare(int txn, int step) {
    queues.renew(
        new Turns.Renewal(txn(txn), step, List.of(KEY), List.of(), true, List.of(), List.of(KEY)),
        START);
  }

  @Test
  void allSharersFollowAnExclusiveHolderTogether() {
    claim(1);
    assertEquals(List.of(), share(2));
    assertEquals(List.of(), claim(3));
    assertEquals(List.of(), share(4));
    queues.committed(txn(1));
    assertEquals(2, queues.takeReady().size());
    queues.committed(txn(2));
    assertEquals(List.of(), queues.takeReady());
    queues.committed(txn(4));
    assertEquals(3, queues.takeReady().getFirst().request().id());
  }

  @Test
  void aNewLeaderRestoresEverySharer() {
    renewShare(1, 1);
    renewShare(2, 1);
    assertEquals(List.of(), claim(3));
    queues.committed(txn(1));
    assertEquals(List.of(), queues.takeReady());
  }

  @Test
  void aWithdrawnUpgradeLeavesAShare() {
    share(1);
    assertEquals(
        List.of(KEY), claim(1, 2, Turns.Terms.FIRM, List.of(KEY), START).getFirst().granted());
    assertEquals(List.of(), share(2));
    renewShare(1, 2); // It was sent before the grant.
    assertEquals(List.of(), queues.takeReady());
    renewShare(1, 3);
    assertEquals(List.of(KEY), queues.takeReady().getFirst().answer().granted());
  }

  @Test
  void arbitraryMessagesLeaveNothingBehind() {
    var random = new Random(1);
    long micros = 0;
    for (int i = 0; i < 50_000; i++) {
      micros += random.nextInt(60_000);
      var now = new Now(micros, micros);
      int txn = i / 40 + random.nextInt(8);
      int step = i / 8 + random.nextInt(2);
      List<Key> keys =
          random.ints(random.nextInt(4), 0, 5).mapToObj(n -> Key.utf8("k" + n)).toList();
      switch (random.nextInt(20)) {
        case 0 -> queues.committed(txn(txn));
        case 1, 2, 3, 4 ->
            queues.renew(
                new Turns.Renewal(
                    txn(txn),
                    step,
                    keys,
                    List.of(),
                    false,
                    List.of(txn(0)),
                    keys.subList(0, random.nextInt(keys.size() + 1))),
                now);
        case 5, 6, 7, 8 -> queues.tick(now, new Effects());
        case 9 -> {
          if (i % 5 == 0) {
            queues.takeAll();
            queues.awaitRestoration(now);
          }
        }
        default ->
            claim(
                txn,
                step,
                new Turns.Terms(
                    random.nextInt(2),
                    50_000L * random.nextInt(2),
                    txn % 3 == 0,
                    false,
                    random.nextBoolean()),
                keys,
                now);
      }
    }
    queues.tick(new Now(micros + Turns.LEASE_MICROS, micros + Turns.LEASE_MICROS), new Effects());
    assertEquals(0, queues.sizeBytes());
  }
}
