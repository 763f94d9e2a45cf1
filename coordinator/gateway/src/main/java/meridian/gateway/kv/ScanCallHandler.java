package meridian.gateway.kv;

import dev.meridian.v1.Row;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.ScanResponse;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.Projection;
import meridian.txn.Projection.Plain;
import meridian.txn.Reading;
import meridian.txn.TxnOptions;

/// Implements the Scan call.
record ScanCallHandler(Database db, CallMemoryBudget allowance) {
  ScanResponse scan(ScanRequest request) {
    PageToken from = PageToken.of(request, request.getReverse());
    ReadOptions how = from.options(db, request.getReads());
    Answer answer = answer(request, from.rest(), how);
    if (answer.next().filter(next -> next.snapshot().isEmpty()).isPresent()
        && how.reads() != TxnOptions.Reads.NEAREST) {
      // No timestamp is known to show a strict page together with the rest, so read it again at one
      // that the leaders supply (rule S23).
      answer = answer(request, from.rest(), ReadOptions.at(db.afterAllCommits(from.rest())));
    }
    allowance.hold(answer.bytes());
    ScanResponse.Builder response = answer.response();
    answer.next().ifPresent(next -> response.setNext(next.issue(db, request.getReverse())));
    return response.setSession(db.sessionToken()).build();
  }

  /// @param bytes the size of the rows
  private record Answer(ScanResponse.Builder response, long bytes, Optional<PageToken> next) {}

  private Answer answer(ScanRequest request, KeyRange range, ReadOptions how) {
    int limit = limit(request);
    Projection shown = projection(request);
    var pending = new PendingWrites(request.getPendingList());
    ScanPage page = read(request, range, how, shown, pending, limit);
    var format =
        new ReadRow.Format(
            request.getBinary(),
            request.getTuples(),
            shown == Plain.ROWS,
            request.getLifetimes() ? Optional.of(db.now()) : Optional.empty());
    var response = ScanResponse.newBuilder();
    Optional<KeyRange> passed = Optional.empty();
    long bytes = 0;
    for (ReadRow visible : listed(page.after(pending), shown)) {
      Row row = visible.toMessage(format);
      if (response.getRowsCount() == limit
          || bytes + row.getSerializedSize() > ScanPage.BYTES_MAX) {
        page = page.endingAt(passed.orElseThrow());
        break;
      }
      bytes += row.getSerializedSize();
      response.addRows(row);
      passed = Optional.of(ScanPage.keysOf(visible.key(), shown));
    }
    boolean hasAll =
        request.getLimitIsTotal()
            && request.hasLimit()
            && response.getRowsCount() == request.getLimit();
    if (!request.getOmitSeen()) {
      response.addSeen(page.seen());
    }
    return new Answer(response, bytes, page.next(passed).filter(_ -> !hasAll));
  }

  private ScanPage read(
      ScanRequest request,
      KeyRange range,
      ReadOptions how,
      Projection shown,
      PendingWrites pending,
      int limit) {
    Projection stored = shown;
    if (shown != Plain.ROWS && (request.getLifetimes() || !db.isUpgraded())) {
      stored = Plain.ROWS; // Other gateways may not know a TallyToken yet.
    } else if (shown != Plain.ROWS && pending.touches(range)) {
      stored = Plain.KEYS; // The first key of a prefix may be deleted.
    }
    boolean isFolded = shown instanceof Projection.Prefixes && !stored.equals(shown);
    int rows = pending.rowsToRead(range, isFolded ? Limits.PAGE_ROWS_MAX : limit);
    var asked = new Reading.Range(range, rows, request.getReverse(), stored);
    return db.reading(
        how,
        tx -> {
          ScanPage page = ScanPage.read(tx, asked);
          if (request.getLifetimes() && !page.rows().isEmpty()) {
            tx.requireLifetimes();
          }
          return page;
        });
  }

  /// Replaces the rows of a listing by their distinct prefixes.
  private static List<ReadRow> listed(List<ReadRow> rows, Projection shown) {
    return shown instanceof Projection.Prefixes
        ? rows.stream()
            .map(row -> shown.prefixOf(row.key()).orElse(row.key()))
            .distinct()
            .map(ReadRow::ofKey)
            .toList()
        : rows;
  }

  private static Projection projection(ScanRequest request) {
    Optional<Key> delimiter = MessageFields.bytes(request, "delimiter").map(Key::wrap);
    if (delimiter.isEmpty()) {
      return request.getKeysOnly() ? Plain.KEYS : Plain.ROWS;
    }
    if (delimiter.get().isEmpty() || delimiter.get().size() > TallyToken.DELIMITER_BYTES_MAX) {
      throw CallFailure.invalid(
          "delimiter: expected 1 to %d bytes, not %d"
              .formatted(TallyToken.DELIMITER_BYTES_MAX, delimiter.get().size()));
    }
    if (request.getLifetimes()) {
      throw CallFailure.invalid("prefixes have no lifetimes: omit lifetimes or delimiter");
    }
    int offset = MessageFields.key(request, "prefix").map(Key::size).orElse(0);
    return new Projection.Prefixes(offset, delimiter.get());
  }

  /// Gateways of release 0.5.0 refuse the token of a page above the default size.
  private int limit(ScanRequest request) {
    int limit = request.hasLimit() ? request.getLimit() : Limits.PAGE_ROWS_MAX;
    if (limit < 1) {
      throw CallFailure.invalid("limit: expected 1 or more, not " + limit);
    }
    return limit <= Limits.PAGE_ROWS_MAX
        ? limit
        : Math.min(limit, db.isUpgraded() ? Limits.STREAMED_PAGE_ROWS_MAX : Limits.PAGE_ROWS_MAX);
  }
}
