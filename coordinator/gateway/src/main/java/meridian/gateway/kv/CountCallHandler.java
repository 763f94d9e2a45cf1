package meridian.gateway.kv;

import dev.meridian.v1.CountRequest;
import dev.meridian.v1.CountResponse;
import dev.meridian.v1.EstimateRequest;
import dev.meridian.v1.EstimateResponse;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.Projection.Plain;
import meridian.txn.Reading;
import meridian.txn.Stretch;
import meridian.txn.TxnOptions;

/// Implements the Count and Estimate calls.
record CountCallHandler(Database db) {
  /// The pages of a snapshot that one call counts. Their tokens fit in a response.
  private static final int PAGES_MAX = 256;

  /// So many split points fit in a response.
  private static final int PARTS_MAX = 500;

  /// The count of the first keys of a range.
  private record Counted(long rows, String seen, Optional<PageToken> next) {}

  CountResponse count(CountRequest request) {
    PageToken from = PageToken.of(request, false);
    ReadOptions how = from.options(db, request.getReads());
    var counter = new Counter(new PendingWrites(request.getPendingList()), db.isUpgraded());
    CountResponse.Builder response =
        how.reads() == TxnOptions.Reads.SNAPSHOT
            ? countSnapshot(from, how, counter)
            : db.reading(how, tx -> countPages(from, next -> counter.count(tx, next), _ -> true));
    return response.setSession(db.sessionToken()).build();
  }

  /// Counts for half of the timeout.
  private CountResponse.Builder countSnapshot(PageToken from, ReadOptions how, Counter counter) {
    Timestamp until = db.now().plusMillis(db.options().timeout().toMillis() / 2);
    return countPages(
        from,
        next -> db.reading(next.reads(how), tx -> counter.count(tx, next)),
        pages -> pages < PAGES_MAX && db.now().isBefore(until));
  }

  /// @param continues whether to read on after this many pages
  private CountResponse.Builder countPages(
      PageToken from, Function<PageToken, Counted> reader, IntPredicate continues) {
    var response = CountResponse.newBuilder();
    Optional<PageToken> next = Optional.of(from);
    do {
      Counted page = reader.apply(next.orElseThrow());
      response.setCount(response.getCount() + page.rows()).addSeen(page.seen());
      next = page.next();
    } while (next.isPresent() && continues.test(response.getSeenCount()));
    next.ifPresent(rest -> response.setNext(rest.issue(db, false)));
    return response;
  }

  /// @param isUpgraded whether all gateways know a [TallyToken]
  private record Counter(PendingWrites pending, boolean isUpgraded) {
    Counted count(ReadTransaction tx, PageToken from) {
      if (!isUpgraded) {
        return ofRows(tx, new Reading.Range(from.rest(), Limits.PAGE_ROWS_MAX, false));
      }
      var asked = new Reading.Range(from.rest(), 0, false, Plain.COUNT);
      Stretch found = tx.stretch(asked);
      KeyRange covered = asked.upTo(found.rest());
      if (pending.touches(covered)) {
        return ofRows(
            tx, new Reading.Range(from.rest(), Limits.STREAMED_PAGE_ROWS_MAX, false, Plain.KEYS));
      }
      return new Counted(
          found.tally().rows(),
          new TallyToken(covered, Optional.empty(), found.tally()).format(),
          found.continuation(asked).map(rest -> new PageToken(rest.keys(), tx.snapshot())));
    }

    private Counted ofRows(ReadTransaction tx, Reading.Range asked) {
      ScanPage page = ScanPage.read(tx, asked);
      return new Counted(page.after(pending).size(), page.seen(), page.next(Optional.empty()));
    }
  }

  EstimateResponse estimate(EstimateRequest request) {
    KeyRange range = MessageFields.range(request);
    int parts = request.hasParts() ? request.getParts() : 1;
    if (parts < 1 || parts > PARTS_MAX) {
      throw CallFailure.invalid("parts: expected 1 to " + PARTS_MAX + ", not " + parts);
    }
    var response = EstimateResponse.newBuilder().setBytes(db.estimateSize(range));
    var format = new ReadRow.Format(request.getBinary(), false, false, Optional.empty());
    db.splitPoints(range, parts)
        .forEach(key -> response.addSplitPoints(ReadRow.ofKey(key).toMessage(format)));
    return response.setSession(db.sessionToken()).build();
  }
}
