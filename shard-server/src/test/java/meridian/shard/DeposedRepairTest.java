package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.FastPathSettings;
import meridian.shard.TransferFixture.Letter;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// A leader asks for a repair and pauses. The answer shows what its successor has done (rule M3).
class DeposedRepairTest {
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final Key KEY = Key.utf8("z");

  private final TransferFixture fixture =
      new TransferFixture(
          Tuning.builder()
              .flushBytes(1 << 20)
              .flushEntries(1)
              .flushMicros(1)
              .retainedEntries(0)
              .fastPath(FastPathSettings.always(3))
              .build());

  DeposedRepairTest() {
    fixture.run(3_000_000, A, B, C);
    fixture.write(A, "z", 1, A, B, C);
    fixture.run(200_000, A, B, C);
    assertTrue(fixture.machines.get(A).disk.corruptVersion(SHARD, KEY, new Random(1)));
  }

  /// The successor hands off the key and deletes its own copy. The read must not mistake that for a
  /// client's deletion.
  @Test
  void aWaitingReadDoesNotMissACededKey() {
    var ranges = List.of(Reading.Range.point(KEY));
    tell(A, new ParticipantMessage.ReadRequest(SHARD, 0, 1, ranges, Reading.Mode.STRICT));
    fixture.deliver(letter -> letter.from().equals(A));
    List<Letter> confirmations = fixture.letters.stream().filter(l -> l.from().equals(C)).toList();
    var plan = new Migrations.Plan(SHARD, new ShardId(2), KeyRange.from(KEY), List.of(B, C));
    var map = TransferFixture.LAYOUT.map().planning(plan);
    var mapped = new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of());
    List.of(B, C).forEach(node -> fixture.step(node, mapped));
    fixture.run(4_000_000, B, C);
    assertFalse(fixture.machines.get(B).replica().shard().range().contains(KEY));

    repair();
    fixture.letters.addAll(confirmations);
    fixture.deliver(letter -> letter.to().equals(A));

    assertEquals(List.of(), sent(CoordinatorMessage.ReadReply.class).toList());
    assertTrue(sent(CoordinatorMessage.ReadRefused.class).findAny().isPresent());
  }

  /// The successor does not adopt an addition to a value that is no number. A fast YES would
  /// complete the electors' votes, and the coordinator would report a commit that no log has.
  @Test
  void noFastVoteRestsOnALaterValue() {
    Timestamp ts = Timestamp.ofMicros(fixture.now().wallMicros());
    TxnPart part =
        TxnPart.of(
            new TxnId(ts, 2, 1, 0),
            SHARD,
            ts.plusMillis(1_500),
            ts.plusMillis(10_000),
            COORDINATOR,
            List.of(SHARD),
            List.of(),
            List.of(new Write.Add(KEY, 1)));
    var prepare = new ParticipantMessage.PrepareTxn(part, true);
    List.of(B, C).forEach(node -> tell(node, prepare));
    assertTrue(choices().anyMatch(CoordinatorMessage.Choice.Tentative.class::isInstance));
    fixture.run(1_200_000, B, C);
    fixture.write(fixture.leads(B) ? B : C, new Write.Put(KEY, Value.number(5)), B, C);
    fixture.run(200_000, B, C);
    var successor = fixture.machines.get(B).replica().shardState();
    assertEquals(Optional.of(Value.number(5)), successor.latest(KEY).orElseThrow().value());
    assertTrue(successor.prepared().isEmpty());

    repair();
    tell(A, prepare);

    var yes = choices().filter(CoordinatorMessage.Choice.Yes.class::isInstance).toList();
    assertEquals(List.of(), yes);
  }

  private void repair() {
    fixture.repair(A, B, KEY);
    assertTrue(fixture.leads(A));
    fixture.letters.clear();
  }

  private Stream<CoordinatorMessage.Choice> choices() {
    return sent(CoordinatorMessage.Voted.class)
        .flatMap(voted -> voted.votes().stream())
        .map(CoordinatorMessage.Vote::choice);
  }

  private <T> Stream<T> sent(Class<T> kind) {
    return fixture.letters.stream().map(Letter::message).filter(kind::isInstance).map(kind::cast);
  }

  private void tell(NodeId to, Message message) {
    fixture.step(to, new Input.Deliver(COORDINATOR, Timestamp.ZERO, message));
  }
}
