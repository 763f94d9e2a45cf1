package meridian.participant.vote;

import static meridian.participant.LeaderFixture.COORDINATOR;
import static meridian.participant.LeaderFixture.OTHER_PEER;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.NodeId;
import meridian.model.TxnPart;
import meridian.participant.LeaderFixture;
import meridian.paxos.PaxosMessage;
import org.junit.jupiter.api.Test;

/// A leader that coordinates a one-phase commit needs no vote messages (rule L20).
final class OwnCommitTest {
  private final LeaderFixture fixture = new LeaderFixture();

  private TxnPart part(NodeId coordinator) {
    return TxnPart.of(
        fixture.txn(),
        SHARD,
        fixture.clock(),
        fixture.clock().plusMillis(10_000),
        coordinator,
        List.of(SHARD),
        List.of(),
        List.of(put("k", "v")));
  }

  private List<TxnStatus> statuses() {
    return fixture.take(CoordinatorMessage.Status.class).stream()
        .map(CoordinatorMessage.Status::status)
        .toList();
  }

  private TxnStatus committed(TxnPart part) {
    var entry = (Command.OnePhase) fixture.about(part.txn()).getFirst();
    return new TxnStatus.Settled(new Decision.Commit(entry.ts()));
  }

  private int votesAsFollower(NodeId coordinator) {
    Ballot ballot = fixture.follow(PEER, Electorate.EMPTY);
    TxnPart part = part(coordinator);
    fixture.accept(ballot, new Command.OnePhase(part, part.ts()));
    return fixture.take(CoordinatorMessage.Voted.class).size();
  }

  @Test
  void aLeaderAnswersOnlyOnceTheEntryIsChosen() {
    TxnPart part = part(SELF);
    fixture.prepare(part);
    assertEquals(List.of(), statuses());
    fixture.chooseAll();
    assertEquals(List.of(committed(part)), statuses());
  }

  @Test
  void aDeposedLeaderStillAnswers() {
    TxnPart part = part(SELF);
    fixture.prepare(part);
    Ballot ballot = new Ballot(fixture.ballot().round() + 1, PEER);
    long slot = fixture.log().slotLast() + 1;
    Command barrier = new Command.Barrier(ballot, Electorate.EMPTY, Optional.empty());
    List<LogEntry> entries = List.of(new LogEntry(slot, ballot, barrier));
    Ballot previous = fixture.log().originOf(slot - 1);
    fixture.from(
        PEER,
        new PaxosMessage.Accept(SHARD, ballot, slot, slot - 1, previous, entries, slot, slot, 0));
    assertEquals(List.of(committed(part)), statuses());
  }

  @Test
  void aFollowerReportsOnlyToOtherCoordinators() {
    assertEquals(0, votesAsFollower(PEER));
    assertEquals(1, votesAsFollower(OTHER_PEER));
    assertEquals(1, votesAsFollower(COORDINATOR));
  }
}
