package meridian.participant.leaderless;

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
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Migrations;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.paxos.PaxosMessage;
import meridian.storage.Version;
import meridian.txn.Reading;
import meridian.validation.UnloggedReadCodec;
import org.junit.jupiter.api.Test;

/// Transactions and reads that follow a commit which no log has yet (rules O18 to O20).
class LeaderlessDependencyTest {
  private final LeaderlessFixture fixture = LeaderlessFixture.inPeriod(3);

  private TxnPart commitWithoutLeader(Write write) {
    return fixture.prove(fixture.write(write), B, C);
  }

  private Reading.Page readNearby() {
    fixture.send(
        new ParticipantMessage.ReadRequest(
            SHARD, 0, 1, List.of(Reading.Range.point(KEY)), Reading.Mode.NEAREST),
        B);
    return fixture.delivered(CoordinatorMessage.ReadReply.class).getLast().pages().getFirst();
  }

  private TxnPart update(Reading.Page read, String value) {
    return fixture.part(
        fixture.clock(),
        List.of(SHARD),
        List.of(new Observed(read.covered(), read.slot())),
        put(value));
  }

  private List<Value> readStrictly() {
    fixture.send(new LeaderlessMessage.QuorumRead(SHARD, 0, 1, KEY), C);
    var answer = fixture.delivered(LeaderlessMessage.QuorumReadReply.class).getLast();
    return answer.reply().pages().getFirst().rows().stream().map(Reading.Row::value).toList();
  }

  @Test
  void aChainOfCommitsSurvivesARestartAndAnElection() {
    List<TxnPart> chain =
        List.of(
            commitWithoutLeader(put("1")),
            fixture.prove(fixture.write(put("2")), C, B),
            fixture.prove(update(readNearby(), "3"), B, C));
    assertEquals(
        1, fixture.delivered(LeaderlessMessage.PreAccept.class).getLast().predecessors().size());
    fixture.net.restart(C);
    fixture.run(5_000, B, C);
    chain.forEach(part -> fixture.assertCommitted(part, C));
    assertEquals(0, fixture.voteCount(B) + fixture.voteCount(C));
  }

  @Test
  void aClaimOfTheLastCommitRecordsTheWholeChain() {
    List<TxnPart> chain =
        Stream.of("1", "2", "3").map(value -> commitWithoutLeader(put(value))).toList();
    fixture.query(chain.getLast(), A, C);
    chain.forEach(part -> fixture.assertCommitted(part, A));
  }

  @Test
  void anUnprovenVoteIsNotFollowed() {
    assertTrue(fixture.votesFor(fixture.write(put("1")), B));
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));
  }

  @Test
  void aProofThatAnotherShardMayOverruleIsNotFollowed() {
    fixture.prove(fixture.ofTwoShards(put("1")), B, C);
    assertFalse(fixture.votesFor(fixture.write(put("2")), B));
  }

  @Test
  void anAdditionIsNotReadFromItsVote() {
    commitWithoutLeader(new Write.Add(KEY, 1));
    assertEquals(List.of(), readNearby().rows());
  }

  @Test
  void aReplicaThatLacksThePredecessorDoesNotVote() {
    commitWithoutLeader(put("1"));
    TxnPart next = fixture.write(put("2"));
    fixture.propose(next, B, A);
    assertFalse(fixture.isProven(next));
  }

  @Test
  void aVoterMayHaveAppliedLessThanTheProposer() {
    fixture.net.lost = is(PaxosMessage.class).and(letter -> letter.to().equals(C));
    fixture.prove(fixture.write(put("1")), fixture.all);
    fixture.run(200, fixture.all);
    assertEquals(List.of(0, 1), List.of(fixture.voteCount(B), fixture.voteCount(C)));
    commitWithoutLeader(put("2"));
  }

  @Test
  void aSuccessorNeedsALaterTimestamp() {
    TxnPart early = fixture.write(put("1"));
    TxnPart reader = fixture.prove(fixture.readThen(), B, C);
    assertFalse(fixture.votesFor(early, B));
    assertTrue(fixture.votesFor(fixture.at(reader.ts().next(), early), B));
  }

  @Test
  void aReadIsValidOnlyWhileItsVersionIsTheNewest() {
    commitWithoutLeader(put("1"));
    assertFalse(fixture.votesFor(fixture.readThen(put("lost update")), B));
    Reading.Page first = readNearby();
    assertEquals(Value.utf8("1"), first.rows().getFirst().value());
    fixture.prove(update(first, "2"), B, C);
    Reading.Page second = readNearby();

    assertFalse(fixture.votesFor(update(first, "lost update"), B));
    fixture.assertRefused(fixture.prepare(update(first, "lost update"), fixture.all), A);
    fixture.assertCommitted(fixture.prepare(update(second, "3"), fixture.all), A);
  }

  @Test
  void aStrictReadShowsTheNewestCommit() {
    commitWithoutLeader(put("1"));
    commitWithoutLeader(put("2"));
    assertEquals(List.of(Value.utf8("2")), readStrictly());
    commitWithoutLeader(new Write.Delete(KEY));
    assertEquals(List.of(), readStrictly());
  }

  @Test
  void anUpdateFollowsAReadThatOnlyItsProposerHasApplied() {
    fixture.net.lost = is(PaxosMessage.class).and(letter -> letter.to().equals(C));
    fixture.prove(fixture.write(put("1")), fixture.all);
    fixture.run(200, fixture.all);

    fixture.prove(update(readNearby(), "2"), B, C);
  }

  @Test
  void aCommitOfTheLeaderReplacesTheLastLeaderlessOne() {
    commitWithoutLeader(put("1"));
    Reading.Page stale = readNearby();
    fixture.prepare(fixture.write(put("2")), fixture.all);
    fixture.run(100, fixture.all);

    assertEquals(Value.utf8("2"), readNearby().rows().getFirst().value());
    assertFalse(fixture.votesFor(update(stale, "lost update"), B));
  }

  @Test
  void aNoticeAlsoAnnouncesTheAncestors() {
    commitWithoutLeader(put("1"));
    fixture.net.lost =
        is(LeaderlessMessage.CommitNotice.class).and(letter -> letter.to().equals(C));
    commitWithoutLeader(put("2"));
    fixture.heal();
    commitWithoutLeader(put("3"));

    assertEquals(List.of(Value.utf8("3")), readStrictly());
  }

  /// Clients take two reads with equal slots for one state of the shard.
  @Test
  void anUnloggedDeletionIsNotAttributedToTheAppliedState() {
    TxnPart deletion = commitWithoutLeader(new Write.Delete(KEY));
    assertEquals(List.of(), readStrictly());
    Reading.Page read =
        fixture
            .delivered(LeaderlessMessage.QuorumReadReply.class)
            .getLast()
            .reply()
            .pages()
            .getFirst();

    assertEquals(UnloggedReadCodec.slotFor(deletion.ts()), read.slot());
    assertFalse(fixture.votesFor(update(read, "1"), B));
  }

  @Test
  void aRepeatedProposalIsNotItsOwnSuccessor() {
    TxnPart first = commitWithoutLeader(put("1"));
    TxnPart second = commitWithoutLeader(put("2"));
    TxnPart repeat = fixture.at(second.ts().next(), first);

    assertFalse(fixture.votesFor(repeat, C));
    fixture.propose(repeat, fixture.all);
    fixture.run(3_000, fixture.all);

    fixture.assertCommitted(first, A);
    assertEquals(Optional.of(Value.utf8("2")), fixture.value(A));
  }

  @Test
  void expirySparesAKeyThatAChainHasRenewed() {
    var expiring = new Write.Put(KEY, Value.utf8("1"), new Lifetime.Ttl(1_000));
    TxnPart first = fixture.prove(fixture.at(fixture.clock(), fixture.write(expiring)), B, C);
    assertEquals(
        expiring.lifetime().committedAt(first.ts()), readNearby().rows().getFirst().lifetime());
    fixture.prove(update(readNearby(), "2"), B, C);
    fixture.run(4_000, fixture.all);

    assertEquals(Optional.of(Value.utf8("2")), fixture.value(A));
  }

  @Test
  void aSplitCarriesAChainAndEndsItsReads() {
    var target = new ShardId(2);
    commitWithoutLeader(put("1"));
    fixture.prove(update(readNearby(), "2"), B, C);
    TxnPart late = update(readNearby(), "3");
    fixture.map =
        fixture.map.planning(
            new Migrations.Plan(SHARD, target, KeyRange.from(KEY), List.of(A, B, C)));
    fixture.setPolicy(true);
    fixture.run(4_000, fixture.all);

    assertFalse(fixture.votesFor(fixture.at(fixture.clock(), late), B));
    assertEquals(
        Optional.of(Value.utf8("2")),
        fixture
            .net
            .machines
            .get(A)
            .node
            .replica(target)
            .orElseThrow()
            .shardState()
            .latest(KEY)
            .flatMap(Version::value));
  }
}
