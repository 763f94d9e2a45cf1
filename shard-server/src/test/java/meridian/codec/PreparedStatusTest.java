package meridian.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.commit.ParticipantMessage;
import meridian.commit.Participants;
import meridian.commit.TxnStatus;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.program.Inputs;
import org.junit.jupiter.api.Test;

/// Servers of earlier releases read a YES among initial shards as they always have (rule H8).
class PreparedStatusTest {
  private static final List<ShardId> SHARDS = List.of(new ShardId(2), new ShardId(3));

  private static meridian.wire.proto.TxnStatus sent(Participants division) throws Exception {
    var status = new TxnStatus.Prepared(new Timestamp(7), Inputs.NONE, division);
    var report =
        new ParticipantMessage.StatusReport(
            SHARDS.getFirst(), SHARDS.getLast(), new TxnId(new Timestamp(1), 1, 1, 0), status);
    byte[] bytes = MessageCodec.encode(report);
    assertEquals(report, MessageCodec.decode(bytes));
    return meridian.wire.proto.NodeMessage.parseFrom(bytes).getStatusReport().getStatus();
  }

  @Test
  void initialShardsAreNamedOnlyInAFieldThatEarlierReleasesSkip() throws Exception {
    var status = sent(new Participants(SHARDS, true));
    assertEquals(7, status.getPrepared());
    assertEquals(List.of(2, 3), status.getInitialParticipantsList());
  }

  @Test
  void otherShardsAreNamedWhereEarlierReleasesExpectThem() throws Exception {
    var status = sent(new Participants(SHARDS, false));
    assertEquals(List.of(2, 3), status.getPreparedWith().getDivisionList());
  }

  @Test
  void aVoteOfAnEarlierReleaseCountsWithInitialShardsOnly() {
    assertTrue(Participants.UNNAMED.matches(new Participants(SHARDS, true)));
    assertFalse(Participants.UNNAMED.matches(new Participants(SHARDS, false)));
  }
}
