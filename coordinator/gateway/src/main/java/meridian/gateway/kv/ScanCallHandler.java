package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.CountRequest;
import dev.meridian.v1.CountResponse;
import dev.meridian.v1.Row;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.ScanResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.TxnOptions;

/// Implements the Scan and Count calls.
record ScanCallHandler(Database db, CallMemoryBudget allowance) {
  /// The pages of a snapshot that one call counts. Their tokens fit in a response.
  private static final int COUNT_PAGES_MAX = 256;

  ScanResponse scan(ScanRequest request) {
    PageToken from = start(request, request.getReverse());
    ReadOptions how = options(from, request.getReads());
    Answer answer = answer(request, from.rest(), how);
    if (answer.next().filter(next -> next.snapshot().isEmpty()).isPresent()
        && how.reads() != TxnOptions.Reads.NEAREST) {
      // No timestamp is known to show a strict page together with the rest, so read it again at one
      // that the leaders supply (rule S23).
      answer = answer(request, from.rest(), ReadOptions.at(db.afterAllCommits(from.rest())));
    }
    allowance.hold(answer.bytes());
    ScanResponse.Builder response = answer.response();
    answer.next().ifPresent(next -> response.setNext(continued(next, request.getReverse())));
    return response.setSession(db.sessionToken()).build();
  }

  /// @param bytes the size of the rows
  private record Answer(ScanResponse.Builder response, long bytes, Optional<PageToken> next) {}

  private Answer answer(ScanRequest request, KeyRange range, ReadOptions how) {
    int limit = limit(request);
    var pending = new PendingWrites(request.getPendingList());
    int rows = pending.rowsToRead(range, limit);
    ScanPage page =
        db.reading(
            how,
            tx -> ScanPage.read(tx, range, rows, request.getReverse(), request.getLifetimes()));
    var format =
        new ReadRow.Format(
            request.getBinary(),
            request.getTuples(),
            !request.getKeysOnly(),
            request.getLifetimes() ? Optional.of(db.now()) : Optional.empty());
    var response = ScanResponse.newBuilder();
    List<ReadRow> visible = page.after(pending);
    long bytes = 0;
    for (int i = 0; i < visible.size(); i++) {
      Row row = visible.get(i).toMessage(format);
      if (i == limit || bytes + row.getSerializedSize() > ScanPage.BYTES_MAX) {
        page = page.endingAt(visible.get(i - 1).key());
        break;
      }
      bytes += row.getSerializedSize();
      response.addRows(row);
    }
    boolean hasAll =
        request.getLimitIsTotal()
            && request.hasLimit()
            && response.getRowsCount() == request.getLimit();
    return new Answer(response.addSeen(page.seen()), bytes, page.next().filter(_ -> !hasAll));
  }

  private ReadOptions options(PageToken from, String reads) {
    return from.snapshot()
        .map(ReadOptions::at)
        .orElseGet(() -> ReadCallHandler.options(db, reads, from.rest()));
  }

  /// Returns the text of a token, and retains its snapshot until the caller comes back.
  private String continued(PageToken next, boolean isReverse) {
    next.snapshot().ifPresent(db::continueScan);
    return next.format(isReverse);
  }

  CountResponse count(CountRequest request) {
    PageToken from = start(request, false);
    ReadOptions how = options(from, request.getReads());
    var pending = new PendingWrites(request.getPendingList());
    CountResponse.Builder response =
        how.reads() == TxnOptions.Reads.SNAPSHOT
            ? countSnapshot(from, how, pending)
            : countAtOnce(from, how, pending);
    return response.setSession(db.sessionToken()).build();
  }

  private CountResponse.Builder countAtOnce(
      PageToken from, ReadOptions how, PendingWrites pending) {
    try {
      return db.reading(
          how, tx -> countPages(from, pending, next -> fullPage(tx, next), _ -> true));
    } catch (PermanentException failed) {
      throw failed.errorReason() == ErrorReason.LIMIT_EXCEEDED
          ? new CallFailure(
              FailureReason.LIMIT_EXCEEDED,
              failed.getMessage() + ". With the reads 'snapshot', a count can have any size")
          : failed;
    }
  }

  /// Counts for half of the timeout, and holds one page at a time.
  private CountResponse.Builder countSnapshot(
      PageToken from, ReadOptions how, PendingWrites pending) {
    Timestamp until = db.now().plusMillis(db.options().timeout().toMillis() / 2);
    return countPages(
        from,
        pending,
        next -> db.reading(next.reads(how), tx -> fullPage(tx, next)),
        pages -> pages < COUNT_PAGES_MAX && db.now().isBefore(until));
  }

  /// @param continues whether to read on after this many pages
  private CountResponse.Builder countPages(
      PageToken from,
      PendingWrites pending,
      Function<PageToken, ScanPage> reader,
      IntPredicate continues) {
    var response = CountResponse.newBuilder();
    Optional<PageToken> next = Optional.of(from);
    do {
      ScanPage page = reader.apply(next.orElseThrow());
      response.setCount(response.getCount() + page.after(pending).size()).addSeen(page.seen());
      next = page.next();
    } while (next.isPresent() && continues.test(response.getSeenCount()));
    next.ifPresent(rest -> response.setNext(continued(rest, false)));
    return response;
  }

  private static ScanPage fullPage(ReadTransaction tx, PageToken from) {
    return ScanPage.read(tx, from.rest(), Limits.PAGE_ROWS_MAX, false, false);
  }

  private static PageToken start(Message request, boolean isReverse) {
    KeyRange range = MessageFields.range(request);
    return MessageFields.text(request, "after")
        .map(after -> PageToken.parse(after, range, isReverse))
        .orElse(new PageToken(range, Optional.empty()));
  }

  private static int limit(ScanRequest request) {
    int limit = request.hasLimit() ? request.getLimit() : Limits.PAGE_ROWS_MAX;
    if (limit < 1) {
      throw CallFailure.invalid("limit: expected 1 or more, not " + limit);
    }
    return Math.min(limit, Limits.PAGE_ROWS_MAX);
  }
}
