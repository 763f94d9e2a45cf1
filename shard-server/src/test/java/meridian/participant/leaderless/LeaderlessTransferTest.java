package meridian.participant.leaderless;

import static meridian.participant.leaderless.LeaderlessFixture.D;
import static meridian.participant.leaderless.LeaderlessFixture.E;
import static meridian.participant.leaderless.LeaderlessFixture.KEY;
import static meridian.participant.leaderless.LeaderlessFixture.is;
import static meridian.participant.leaderless.LeaderlessFixture.put;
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
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture;
import meridian.shard.TransferFixture.Letter;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.Version;
import meridian.txn.Reading;
import meridian.validation.UnloggedReadCodec;
import org.junit.jupiter.api.Test;

/// Leaderless shards whose replicas receive or repair state (rules O2, O10, O13).
class LeaderlessTransferTest {
  private static final ShardId TARGET = new ShardId(2);

  @Test
  void addedMembersGetEarlierProofsAndVote() {
    var fixture = LeaderlessFixture.inPeriod(3);
    for (NodeId id : List.of(D, E)) {
      fixture.net.machines.put(id, fixture.net.new Machine(id, fixture.net.now()));
    }
    TxnPart proven = fixture.prove(fixture.write(put("1")), B, C);
    for (int i = 0; i < 8; i++) {
      fixture.net.letters.add(
          new Letter(A, A, new PaxosMessage.ChangeMembers(SHARD, 0, List.of(A, B, C, D, E))));
      fixture.run(500, A, B, C, D, E);
    }
    fixture.assertCommitted(proven, E);
    TxnPart ofTwo = fixture.write(new Write.Delete(Key.utf8("other")));
    fixture.propose(ofTwo, B, C);
    assertFalse(fixture.isProven(ofTwo));
    fixture.prove(fixture.write(put("2")), D, E, C);
  }

  @Test
  void aMergeKeepsTheProofsOfItsTarget() {
    var fixture = LeaderlessFixture.inPeriod(3);
    fixture.map =
        fixture.map.planning(
            new Migrations.Plan(SHARD, TARGET, KeyRange.from(Key.utf8("g")), List.of(A, B, C)));
    runWithBothLeaderless(fixture);
    proveAtTarget(fixture, put("1"));
    Key low = Key.utf8("a");
    fixture.prove(fixture.write(new Write.Put(low, Value.utf8("2"))), B, C);
    var merge = new Migrations.Plan(SHARD, TARGET, fixture.replica(A).group().keys(), List.of());
    fixture.map = fixture.replica(A).shardState().map().orElseThrow().planning(merge);
    runWithBothLeaderless(fixture);
    ShardState merged = fixture.net.machines.get(A).node.replica(TARGET).orElseThrow().shardState();
    assertEquals(Optional.of(Value.utf8("1")), merged.latest(KEY).flatMap(Version::value));
    assertEquals(Optional.of(Value.utf8("2")), merged.latest(low).flatMap(Version::value));
    proveAtTarget(fixture, new Write.Delete(low));
  }

  private static void runWithBothLeaderless(LeaderlessFixture fixture) {
    var mapped =
        new Input.Mapped(
            fixture.map,
            List.of(A),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            List.of(SHARD, TARGET));
    Stream.of(fixture.all).forEach(node -> fixture.net.step(node, mapped));
    fixture.run(5_000, fixture.all);
  }

  private static void proveAtTarget(LeaderlessFixture fixture, Write write) {
    TxnPart part = fixture.write(write);
    fixture.prove(
        TxnPart.of(
            part.txn(),
            TARGET,
            part.ts(),
            part.deadline(),
            part.coordinator(),
            List.of(TARGET),
            List.of(),
            part.writes()),
        B,
        C);
  }

  @Test
  void aDamagedVersionValidatesNoStaleReadAndLosesNoProof() {
    for (NodeId damaged : List.of(A, B)) {
      var fixture = LeaderlessFixture.inPeriod(3, TransferFixture.FORGETFUL);
      TxnPart stale = fixture.readThen(put("stale"));
      fixture.prove(fixture.at(fixture.clock(), fixture.write(put("1"))), fixture.all);
      fixture.run(300, fixture.all);
      assertTrue(fixture.net.machines.get(damaged).disk.corruptVersion(SHARD, KEY, new Random(1)));
      assertFalse(fixture.votesFor(stale, damaged));
      TxnPart proven = fixture.prove(fixture.readThen(put("2")), C, damaged.equals(A) ? B : A);
      fixture.query(proven, fixture.all);
      fixture.run(4_000, fixture.all);
      assertEquals(Optional.of(Value.utf8("2")), fixture.value(damaged));
    }
  }

  @Test
  void aReplicaWithPartialStateDoesNotVote() {
    var fixture = LeaderlessFixture.inPeriod(3, TransferFixture.FORGETFUL);
    for (int i = 0; i < 20; i++) {
      fixture.prove(
          fixture.write(new Write.Put(Key.utf8("k" + i), Value.wrap(new byte[100]))), A, B);
    }
    fixture.run(15_000, A, B);
    fixture.net.lost =
        is(StateMessage.SnapshotFetch.class).and(_ -> fixture.net.fetches().size() > 2);
    fixture.run(1_000, fixture.all);
    assertFalse(fixture.replica(C).shardState().isComplete());
    assertFalse(fixture.votesFor(fixture.write(put("1")), C));
    fixture.net.restart(C);
    assertFalse(fixture.votesFor(fixture.write(put("1")), C));
    fixture.heal();
    fixture.run(4_000, fixture.all);
    fixture.prove(fixture.write(put("2")), C, B);
  }

  @Test
  void aVoteThatOutlastsATransferHidesNoLaterVersion() {
    var fixture = LeaderlessFixture.inPeriod(3, TransferFixture.FORGETFUL);
    TxnPart first = fixture.prove(fixture.write(put("1")), B, C);
    var notice = fixture.delivered(LeaderlessMessage.CommitNotice.class).getLast();
    fixture.prepare(fixture.write(put("2")), A, B);
    fixture.run(15_000, A, B);
    // Without reports no timestamp is closed, so C keeps its vote.
    fixture.net.lost = is(LeaderlessMessage.VoteReport.class);
    fixture.run(1_000, A, B);
    fixture.run(1_500, fixture.all);
    assertEquals(1, fixture.voteCount(C));

    fixture.send(notice, C);
    fixture.send(
        new ParticipantMessage.ReadRequest(
            SHARD, 0, 1, List.of(Reading.Range.point(KEY)), Reading.Mode.NEAREST),
        C);
    var read = fixture.delivered(CoordinatorMessage.ReadReply.class).getLast().pages().getFirst();
    assertEquals(Value.utf8("2"), read.rows().getFirst().value());

    var stale = new Observed(KeyRange.point(KEY), UnloggedReadCodec.slotFor(first.ts()));
    TxnPart update =
        fixture.part(fixture.clock(), List.of(SHARD), List.of(stale), put("lost update"));
    fixture.send(
        new LeaderlessMessage.PreAccept(
            update, notice.subject().period(), List.of(notice.subject())),
        C);
    assertFalse(fixture.delivered(LeaderlessMessage.PreAcceptReply.class).getLast().hasVoted());
  }
}
