package meridian.participant.read;

import static meridian.participant.LeaderFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.participant.LeaderFixture;
import meridian.storage.Version;
import meridian.txn.Projection;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;
import meridian.txn.Tally;
import meridian.validation.ScanBudget;
import org.junit.jupiter.api.Test;

/// One read request takes bounded work, whatever its range holds (rule S11).
class BoundedScanTest {
  private static final KeyRange KEYS = KeyRange.of(Key.utf8("a"), Key.utf8("d"));
  private static final int DELETED = 2 * ScanBudget.KEYS_MAX + 5;

  private final LeaderFixture fixture = new LeaderFixture();
  private long ids;
  private Timestamp revealed = Timestamp.ZERO;

  @Test
  void aPageEndsAmongDeletedKeysAndTheNextGoesOnThere() {
    Timestamp ts = fixture.written("a", "first");
    fixture.written("c", "last");
    fill(DELETED, ts, Optional.empty());
    for (boolean reverse : new boolean[] {false, true}) {
      List<Reading.Page> pages = scan(reverse, Timestamp.ZERO);
      assertEquals(List.of(1, 0, 1), pages.stream().map(page -> page.rows().size()).toList());
    }
  }

  @Test
  void aSnapshotCountsTheLargeValuesThatAreNewerThanItself() {
    Timestamp at = fixture.written("c", "last");
    fixture.pass(1_000_000);
    fixture.chooseAll();
    fixture.sent.clear();
    fill(10, at.next(), Optional.of(Value.wrap(new byte[1 << 20])));
    List<Reading.Page> pages = scan(false, at);
    assertTrue(pages.size() >= 5, pages.size() + " pages");
    assertEquals(
        List.of(Key.utf8("c")),
        pages.stream().flatMap(page -> page.rows().stream()).map(Reading.Row::key).toList());
  }

  @Test
  void theRangesOfARequestShareOneBudget() {
    fill(DELETED, fixture.written("a", "first"), Optional.empty());
    var range = new Reading.Range(KEYS, 0, false);
    assertEquals(1, ask(List.of(range, range, range), Timestamp.ZERO).size());
  }

  @Test
  void aCountSendsNoRowsAndRevealsItsNewestVersion() {
    Timestamp ts = fixture.written("a", "first").next();
    fill(DELETED, ts, Optional.of(Value.EMPTY));
    List<Reading.Page> pages = scan(false, Timestamp.ZERO, Projection.Plain.COUNT);
    assertEquals(
        List.of(10_000L, 10_000L, 6L),
        pages.stream().map(page -> ((Tally) page.summary().orElseThrow()).rows()).toList());
    assertTrue(pages.stream().allMatch(page -> page.rows().isEmpty()));
    assertEquals(ts, revealed);
  }

  @Test
  void aListingSkipsTheKeysOfAPrefixAndPaysForEachSearch() {
    fill(DELETED, fixture.written("a", "first"), Optional.of(Value.utf8("value")));
    var all = new Projection.Prefixes(0, Key.utf8("b"));
    for (boolean reverse : new boolean[] {false, true}) {
      List<Reading.Page> pages = scan(reverse, Timestamp.ZERO, all);
      assertEquals(List.of(2), pages.stream().map(page -> page.rows().size()).toList());
      assertTrue(pages.getFirst().rows().stream().allMatch(row -> row.value().size() == 0));
    }
    var many = new Projection.Prefixes(0, Key.utf8("0"));
    var range = new Reading.Range(KEYS, 10_000, false, many);
    int rows = ask(List.of(range), Timestamp.ZERO).getFirst().rows().size();
    assertTrue(rows > 1_000 && rows < 5_000, rows + " rows");
  }

  @Test
  void anEstimateMeasuresTheRowsInMemoryAPageAtATime() {
    fill(DELETED, fixture.written("a", ""), Optional.of(Value.wrap(new byte[10])));
    List<Reading.Page> pages = scan(false, Timestamp.ZERO, Projection.Plain.SIZES);
    assertEquals(3, pages.size());
    assertTrue(pages.stream().allMatch(page -> page.pieces().size() <= 64));
    assertEquals(
        17 + IntStream.range(0, DELETED).mapToLong(i -> 26 + ("b" + i).length()).sum(),
        pages.stream().mapToLong(page -> new RangeSizes(page.pieces()).bytes()).sum());
  }

  private void fill(int keys, Timestamp ts, Optional<Value> value) {
    var version = new Version(ts, fixture.shardState().slot(), value);
    for (int i = 0; i < keys; i++) {
      fixture.shardState().versions().put(Key.utf8("b" + i), version);
    }
  }

  private List<Reading.Page> scan(boolean reverse, Timestamp at) {
    return scan(reverse, at, Projection.Plain.ROWS);
  }

  /// Follows the pages to the end, and checks that they cover the range without a gap.
  private List<Reading.Page> scan(boolean reverse, Timestamp at, Projection projection) {
    List<Reading.Page> pages = new ArrayList<>();
    Optional<KeyRange> rest = Optional.of(KEYS);
    while (rest.isPresent()) {
      Reading.Page page =
          ask(List.of(new Reading.Range(rest.get(), 0, reverse, projection)), at).getFirst();
      assertFalse(page.covered().isEmpty());
      KeyRange low = reverse ? page.rest().orElse(page.covered()) : page.covered();
      KeyRange high = reverse ? page.covered() : page.rest().orElse(page.covered());
      assertEquals(rest.get(), new KeyRange(low.start(), high.end()));
      assertTrue(page.rest().isEmpty() || low.end().equals(Optional.of(high.start())));
      pages.add(page);
      rest = page.rest();
    }
    return pages;
  }

  private List<Reading.Page> ask(List<Reading.Range> ranges, Timestamp at) {
    fixture.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 3, ++ids, ranges, Reading.Mode.NEAREST, at, false));
    var reply = fixture.takeOne(CoordinatorMessage.ReadReply.class);
    revealed = reply.deletion();
    return reply.pages();
  }
}
