package meridian.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import meridian.commit.ParticipantMessage;
import meridian.directory.ClusterMeasurements;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

class ShardLoadSamplerTest {
  private static final ShardId SHARD = new ShardId(1);

  private static ClusterMeasurements.Amount load(IntUnaryOperator keyOfRequest) {
    ShardLoadSampler traffic = new ShardLoadSampler();
    for (int i = 0; i < 1_000; i++) {
      traffic.count(
          new ParticipantMessage.ReadRequest(
              SHARD,
              1,
              i,
              List.of(Reading.Range.point(Key.tuple(keyOfRequest.applyAsInt(i), "secret"))),
              Reading.Mode.STRICT));
    }
    return traffic.take(Duration.ofSeconds(2)).get(SHARD);
  }

  @Test
  void findsTheKeyThatHalvesTheLoad() {
    ClusterMeasurements.Amount load = load(i -> i);
    assertEquals(500, load.total());
    assertEquals(500, ((Long) load.middle().orElseThrow().toTuple().getFirst()).doubleValue(), 120);
    assertEquals(1, load.middle().orElseThrow().toTuple().size(), "no more of it than is needed");
  }

  @Test
  void countsEachKeyOfAGroup() {
    ShardLoadSampler traffic = new ShardLoadSampler();
    List<Reading.Range> keys =
        List.of(Reading.Range.point(Key.utf8("a")), Reading.Range.point(Key.utf8("b")));
    traffic.count(ParticipantMessage.ReadRequest.ofGroup(SHARD, 1, 1, keys, Reading.Mode.STRICT));
    assertEquals(2, traffic.take(Duration.ofSeconds(1)).get(SHARD).total());
  }

  @Test
  void findsNoneWhereOneKeyHasNearlyAll() {
    assertEquals(Optional.empty(), load(i -> i % 10 == 0 ? i : 500).middle());
  }
}
