package meridian.participant.stage;

import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.AbortReason;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.state.SortedWrites;
import meridian.storage.Version;

/// The client of one stage at a [LeaderFixture].
final class StagedTxn {
  final LeaderFixture leader;
  final TxnId owner;
  final TxnId id;
  int number;
  Isolation isolation = Isolation.STRICT_SERIALIZABLE;
  Timestamp snapshot = Timestamp.ZERO;

  StagedTxn(LeaderFixture leader) {
    this.leader = leader;
    this.owner = leader.txn();
    this.id = leader.txn();
  }

  void send(StageRequest request) {
    leader.ask(new ParticipantMessage.ToStage(SHARD, id.sequence(), id, request));
  }

  /// Removes and returns this client's answers.
  List<StageAnswer> answers() {
    List<StageAnswer> answers = new ArrayList<>();
    leader.sent.removeIf(
        send ->
            send.message() instanceof CoordinatorMessage.FromStage m
                && m.id() == id.sequence()
                && answers.add(m.answer()));
    return answers;
  }

  /// Sends a request, gets the log chosen, and returns the last answer.
  StageAnswer ask(StageRequest request) {
    send(request);
    leader.chooseAll();
    return answers().getLast();
  }

  StageRequest.Append block(int position, List<Observed> reads, List<Write> writes) {
    return new StageRequest.Append(position, owner, isolation, snapshot, reads, writes);
  }

  StageAnswer append(List<Observed> reads, Write... writes) {
    return ask(block(++number, reads, SortedWrites.pack(List.of(writes))));
  }

  StagedTxn write(Write... writes) {
    assertInstanceOf(StageAnswer.Stored.class, append(List.of(), writes));
    return this;
  }

  StagedTxn hold(Observed... reads) {
    assertInstanceOf(StageAnswer.Stored.class, append(List.of(reads)));
    return this;
  }

  void rollBackTo(int keep) {
    assertInstanceOf(
        StageAnswer.Stored.class, ask(new StageRequest.Rollback(++number, owner, keep)));
  }

  Write.Staged receipt() {
    return assertInstanceOf(StageAnswer.Stored.class, ask(new StageRequest.Renew())).receipt();
  }

  /// Returns the stage's own writes, read in pages of two.
  List<Write> writes(boolean reverse) {
    List<Write> writes = new ArrayList<>();
    for (Optional<KeyRange> rest = Optional.of(KeyRange.ALL); rest.isPresent(); ) {
      var range = new StageRequest.Range(rest.get(), 2, reverse);
      var rows = (StageAnswer.Rows) ask(new StageRequest.Read(number, List.of(range)));
      writes.addAll(rows.pages().getFirst().writes());
      rest = rows.pages().getFirst().rest();
    }
    return writes;
  }

  /// Asks for the vote on a commit of two shards, and gets it chosen.
  TxnId vote(Write.Staged receipt) {
    TxnId txn = leader.txn();
    leader.prepare(leader.part(txn, List.of(SHARD, ELSEWHERE), List.of(), receipt));
    leader.chooseAll();
    return txn;
  }

  /// Commits the stage. No tick follows, so none of its rows is installed.
  Timestamp commit() {
    TxnId txn = vote(receipt());
    Timestamp ts = leader.ts(txn);
    leader.commit(txn, ts);
    return ts;
  }

  /// Lets the leader run its tasks until no committed stage is left.
  static void install(LeaderFixture leader) {
    for (int i = 0; i < 1_000; i++) {
      if (leader.shardState().stages().all().stream().allMatch(one -> one.committed().isEmpty())) {
        return;
      }
      step(leader);
    }
    throw new AssertionError("not installed: " + leader.shardState().stages().all());
  }

  static void step(LeaderFixture leader) {
    leader.pass(30_000);
    leader.chooseAll();
  }

  /// Returns the values that a scan shows at a timestamp.
  static Map<String, String> values(LeaderFixture leader, Timestamp at, boolean reverse) {
    Map<String, String> values = new LinkedHashMap<>();
    leader
        .shardState()
        .scanAsOf(
            KeyRange.ALL,
            reverse,
            at,
            (key, then, _) -> {
              then.flatMap(Version::value)
                  .ifPresent(value -> values.put(key.toUtf8(), value.toUtf8()));
              return true;
            });
    return values;
  }

  static Map<String, String> values(LeaderFixture leader) {
    return values(leader, Timestamp.MAX, false);
  }

  static Write delete(String key) {
    return new Write.Delete(Key.utf8(key));
  }

  static Write deleteRange(String first, String end) {
    return new Write.DeleteRange(KeyRange.of(Key.utf8(first), Key.utf8(end)));
  }

  /// Asks for the vote on an ordinary transaction of two shards, and gets it chosen.
  static TxnId ordinary(LeaderFixture leader, TxnId txn, List<Observed> reads, Write... writes) {
    leader.prepare(leader.part(txn, reads, writes));
    leader.chooseAll();
    return txn;
  }

  static boolean isLocked(LeaderFixture leader, Write write) {
    TxnId txn = ordinary(leader, leader.txn(), List.of(), write);
    if (leader.isPrepared(txn)) {
      leader.decide(txn, LeaderFixture.ABORT);
      leader.chooseAll();
      return false;
    }
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, leader.refusal(txn).orElseThrow().kind());
    return true;
  }
}
