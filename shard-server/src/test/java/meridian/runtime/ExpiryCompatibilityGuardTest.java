package meridian.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.Lifetime;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

public class ExpiryCompatibilityGuardTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final List<Lifetime> LIMITED =
      List.of(new Lifetime.Deadline(new Timestamp(9)), new Lifetime.Leased(new LeaseId("ada", 1)));

  @Test
  void anEarlierClientReadsOnlyPermanentKeys() {
    assertEquals(
        done(Lifetime.none()), ExpiryCompatibilityGuard.forEarlierClient(done(Lifetime.none())));
    for (Lifetime lifetime : LIMITED) {
      var refused =
          assertInstanceOf(
              ClientMessage.Refused.class,
              ExpiryCompatibilityGuard.forEarlierClient(done(lifetime)));
      assertEquals(ClientMessage.Code.INVALID_ARGUMENT, refused.code());
      assertTrue(refused.message().contains("session"), refused.message());
      assertTrue(refused.message().contains("run `meridian backup`"), refused.message());
    }
  }

  /// An answer whose second row has this lifetime.
  public static ClientMessage done(Lifetime lifetime) {
    var result = new ClientMessage.RangeResult(pages(lifetime), Optional.empty());
    return new ClientMessage.ReadDone(
        7, List.of(result), false, Timestamp.ZERO, Timestamp.ZERO, Timestamp.ZERO);
  }

  private static List<Reading.Page> pages(Lifetime lifetime) {
    List<Reading.Row> rows =
        List.of(
            new Reading.Row(Key.utf8("plain"), Value.number(1), new Timestamp(1)),
            new Reading.Row(Key.utf8("session"), Value.number(1), new Timestamp(1), lifetime));
    return List.of(new Reading.Page(SHARD, 0, 1, KeyRange.ALL, rows, Optional.empty()));
  }
}
