package meridian.coordinate.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.commit.CoordinatorMessage;
import meridian.coordinate.commit.EpochMark;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Requests for ceilings (rule S19).
class InFlightReadTest {
  private static final Key SPLIT = Key.utf8("m");
  private static final NodeId NODE = new NodeId(1);
  private static final List<ShardMap.Shard> SHARDS =
      List.of(
          new ShardMap.Shard(new ShardId(1), KeyRange.of(Key.EMPTY, SPLIT), 1, List.of(NODE)),
          new ShardMap.Shard(new ShardId(2), KeyRange.from(SPLIT), 1, List.of(NODE)));
  private static final ShardMap MAP = new ShardMap(1, SHARDS);
  private static final KeyRange ASKED = KeyRange.of(Key.utf8("b"), Key.utf8("y"));

  private final InFlightRead read =
      new InFlightRead(
          NODE,
          new ClientMessage.Read(
              1,
              List.of(new Reading.Range(ASKED, 1, false)),
              Reading.Mode.STRICT,
              1,
              Timestamp.ofMillis(1)),
          MAP,
          EpochMark.of(0),
          1);

  private void answer(InFlightRead.ShardReadRequest question, boolean strong, Reading.Row... rows) {
    ShardId shard = question.shard().id();
    var page =
        new Reading.Page(shard, 1, 5, question.shard().range(), List.of(rows), Optional.empty());
    read.take(
        question,
        new CoordinatorMessage.ReadReply(
            shard, 1, List.of(page), strong, Ballot.ZERO, Timestamp.ofMillis(shard.number())));
  }

  @Test
  void allShardsAreAskedAtOnceAndTheHighestCeilingCounts() {
    read.nextRequests(MAP).forEach(question -> answer(question, true));
    assertTrue(read.isDone() && read.isStrong());
    assertEquals(Timestamp.ofMillis(2), read.revealed());
    assertEquals(OptionalLong.of(1), read.mapEpoch(MAP));
    assertEquals(OptionalLong.empty(), read.mapEpoch(new ShardMap(2, SHARDS)));
  }

  @Test
  void theRowOfAnEarlierReleaseProvesNothingAndReachesNoClient() {
    List<InFlightRead.ShardReadRequest> questions = read.nextRequests(MAP);
    answer(questions.getFirst(), true);
    answer(
        questions.getLast(),
        false,
        new Reading.Row(SPLIT, Value.utf8("secret"), Timestamp.ofMillis(1)));
    assertFalse(read.isStrong());
    assertEquals(
        SHARDS.stream()
            .map(shard -> new Reading.Page(shard.id(), 1, 0, ASKED, List.of(), Optional.empty()))
            .toList(),
        read.results().stream().flatMap(result -> result.pages().stream()).toList());
  }
}
