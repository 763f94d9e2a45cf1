package meridian.coordinate.routing;

import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.codec.MessageCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.coordinate.CoordinatorFixture;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// The answer to a read fits into one message (rule S14).
class ReadReplyLimitsTest {
  private static final String LONG = "x".repeat(Limits.KEY_BYTES_MAX - 1);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private void ask(int times, KeyRange keys, boolean reverse) {
    var ranges = Collections.nCopies(times, new Reading.Range(keys, 0, reverse));
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.NEAREST, 3_000_000));
  }

  /// Answers the read on behalf of the shards, with up to `pagesMax` pages of identical rows per
  /// reply.
  private ClientMessage.ReadDone answer(int pagesMax, int rows, Value value) {
    List<Reading.Row> found =
        Collections.nCopies(rows, new Reading.Row(key("b"), value, fixture.clock()));
    for (var asked = fixture.take(ReadRequest.class);
        !asked.isEmpty();
        asked = fixture.take(ReadRequest.class)) {
      for (ReadRequest m : asked) {
        List<Reading.Page> pages =
            m.ranges().stream()
                .limit(pagesMax)
                .map(
                    r ->
                        new Reading.Page(
                            m.shard(), GENERATION, 9, r.keys(), found, Optional.empty()))
                .toList();
        fixture.from(
            CoordinatorFixture.A,
            new CoordinatorMessage.ReadReply(m.shard(), m.id(), pages, false));
      }
    }
    var done = fixture.takeOne(ClientMessage.ReadDone.class);
    int bytes = MessageCodec.encode(done).length;
    assertTrue(bytes <= Limits.MESSAGE_BYTES_MAX, bytes + " bytes");
    assertFalse(done.results().getFirst().pages().isEmpty());
    return done;
  }

  @Test
  void tinyRowsCountWithTheirEncoding() {
    KeyRange keys = KeyRange.of(key("a"), key("c"));
    ask(1_000, keys, false);
    var done = answer(10, Limits.PAGE_ROWS_MAX, Value.utf8("1"));
    assertEquals(
        new ClientMessage.RangeResult(List.of(), Optional.of(keys)), done.results().getLast());
  }

  @Test
  void theBoundsOfRangesCount() {
    ask(1_200, KeyRange.of(key("a" + LONG), key("c" + LONG)), false);
    answer(1, 1, Value.wrap(new byte[Limits.VALUE_BYTES_MAX]));
  }

  /// Each range crosses three shards, so the ninth page is the last one of the third range.
  @Test
  void aRangeThatIsCutNamesTheKeysThatAreLeft() {
    Value large = Value.wrap(new byte[1 << 20]);
    for (boolean reverse : List.of(false, true)) {
      ask(3, KeyRange.of(key("a"), key("z")), reverse);
      ClientMessage.RangeResult cut = answer(3, 1, large).results().getLast();
      assertEquals(2, cut.pages().size());
      KeyRange left = reverse ? KeyRange.of(key("a"), key("h")) : KeyRange.of(key("p"), key("z"));
      assertEquals(Optional.of(left), cut.rest());
    }
  }

  @Test
  void aRequestWhoseBoundsLeaveNoRoomIsRefused() {
    ask(1_900, KeyRange.of(key("a" + LONG), key("c" + LONG)), false);
    var refused = fixture.takeOne(ClientMessage.Refused.class);
    assertEquals(ClientMessage.Code.INVALID_ARGUMENT, refused.code());
    assertTrue(refused.message().endsWith("ask for fewer ranges at a time"), refused.message());
  }
}
