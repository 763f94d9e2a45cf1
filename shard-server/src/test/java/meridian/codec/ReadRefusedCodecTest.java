package meridian.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.commit.CoordinatorMessage.ReadRefused;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Test;

class ReadRefusedCodecTest {
  private static final ShardId SHARD = new ShardId(1);

  @Test
  void damageArrivesWhateverTheText() throws BadMessage {
    for (ReadRefused.Damage damage : ReadRefused.Damage.values()) {
      var refusal = new ReadRefused(SHARD, 7, ReadRefused.DAMAGED, damage);
      var out = new WireWriter();
      MessageCodec.write(out, refusal);
      assertEquals(refusal, read(out));
    }
  }

  /// Release 0.5.0 sends and matches only these texts.
  @Test
  void theTextOfThePreviousReleaseStandsForTheDamage() throws BadMessage {
    String damaged = "a stored copy of these keys is damaged";
    assertEquals(ReadRefused.damaged(SHARD, 7, false), withTextOnly(damaged));
    assertEquals(
        ReadRefused.damaged(SHARD, 7, true),
        withTextOnly(damaged + ", and no reachable replica can repair it"));
    assertEquals(new ReadRefused(SHARD, 7, "not yet"), withTextOnly("not yet"));
  }

  private static Message withTextOnly(String why) throws BadMessage {
    var out = new WireWriter();
    out.message(
        54,
        why,
        (fields, text) -> {
          fields.number(1, 1);
          fields.number(2, 7);
          fields.text(3, text);
        });
    return read(out);
  }

  private static Message read(WireWriter out) throws BadMessage {
    return WireReader.readAll(out.toByteArray(), MessageCodec::read);
  }
}
