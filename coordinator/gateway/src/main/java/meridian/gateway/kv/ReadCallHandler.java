package meridian.gateway.kv;

import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GetResponse;
import dev.meridian.v1.Row;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.gateway.access.MessageBudget;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.Entry;
import meridian.txn.TxnOptions;

/// Implements the Get and Scan calls.
record ReadCallHandler(Database db, CallMemoryBudget allowance) {
  /// The size limit of a scan page. With its tokens, a page stays below the 4 MiB that gRPC clients
  /// accept by default.
  static final int PAGE_BYTES_MAX = (4 << 20) - (64 << 10);

  private record Page(
      List<Entry> entries, List<Row> rows, boolean isFull, Optional<Timestamp> snapshot) {}

  GetResponse get(GetRequest request) {
    List<Key> keys = keys(request);
    List<Optional<Entry>> entries =
        db.reading(
            options(request.getReads()),
            tx -> {
              if (keys.size() > 1) {
                tx.getAll(keys); // prefetch all keys in one round trip
              }
              return keys.stream().map(tx::getEntry).toList();
            });
    return response(request, keys, entries);
  }

  static long bytes(List<Optional<Entry>> entries) {
    long bytes = 0;
    for (Optional<Entry> entry : entries) {
      bytes += entry.isPresent() ? entry.get().key().size() + entry.get().value().size() : 0;
    }
    return bytes;
  }

  /// @param entries what was found for each of the keys
  GetResponse response(GetRequest request, List<Key> keys, List<Optional<Entry>> entries) {
    long bytes = bytes(entries);
    if (bytes > MessageBudget.MESSAGE_BYTES_MAX) {
      throw new CallFailure(
          FailureReason.LIMIT_EXCEEDED,
          "the rows have %d bytes, the limit is %d: get fewer keys"
              .formatted(bytes, MessageBudget.MESSAGE_BYTES_MAX));
    }
    allowance.hold(bytes); // a repeated key is fetched once, but returned each time
    var response = GetResponse.newBuilder().setSession(db.sessionToken());
    for (int i = 0; i < keys.size(); i++) {
      entries.get(i).ifPresent(entry -> response.addRows(row(entry, request.getBinary())));
      response.addSeen(
          ReadToken.of(KeyRange.point(keys.get(i)), entries.get(i).map(List::of).orElse(List.of()))
              .format());
    }
    return response.build();
  }

  static List<Key> keys(GetRequest request) {
    List<Key> keys = new ArrayList<>();
    request.getKeysList().forEach(key -> keys.add(Key.utf8(key)));
    request.getBinaryKeysList().forEach(key -> keys.add(Key.wrap(key.toByteArray())));
    request.getTupleKeysList().forEach(key -> keys.add(TupleKeys.encode(key.getPartsList())));
    if (keys.size() > Limits.PAGE_ROWS_MAX) {
      throw new CallFailure(
          FailureReason.LIMIT_EXCEEDED,
          "the request has %d keys, the limit is %d: split it"
              .formatted(keys.size(), Limits.PAGE_ROWS_MAX));
    }
    return keys;
  }

  ScanResponse scan(ScanRequest request) {
    boolean isReverse = request.getReverse();
    KeyRange range = MessageFields.range(request);
    PageToken from =
        request.getAfter().isEmpty()
            ? new PageToken(range, Optional.empty())
            : PageToken.parse(request.getAfter(), range, isReverse);
    ReadOptions how = from.snapshot().map(ReadOptions::at).orElse(options(request.getReads()));
    int limit = limit(request);
    Page page = db.reading(how, tx -> page(tx, from.rest(), limit, request));
    allowance.hold(page.rows.stream().mapToLong(Row::getSerializedSize).sum());

    var response = ScanResponse.newBuilder().addAllRows(page.rows).setSession(db.sessionToken());
    KeyRange covered = from.rest();
    if (page.isFull) {
      Key last = page.entries.getLast().key();
      Key cut = isReverse ? last : last.next();
      KeyRange below = KeyRange.of(covered.start(), cut);
      KeyRange above = new KeyRange(cut, covered.end());
      covered = isReverse ? above : below;
      KeyRange rest = isReverse ? below : above;
      if (!rest.isEmpty()) {
        Optional<Timestamp> snapshot =
            page.snapshot.filter(_ -> how.reads() == TxnOptions.Reads.SNAPSHOT);
        response.setNext(new PageToken(rest, snapshot).format(isReverse));
      }
    }
    return response
        .addSeen(ReadToken.of(covered, isReverse ? page.entries.reversed() : page.entries).format())
        .build();
  }

  private static int limit(ScanRequest request) {
    int limit = request.hasLimit() ? request.getLimit() : Limits.PAGE_ROWS_MAX;
    if (limit < 1) {
      throw CallFailure.invalid("limit: expected 1 or more, not " + limit);
    }
    return Math.min(limit, Limits.PAGE_ROWS_MAX);
  }

  private static Page page(ReadTransaction tx, KeyRange range, int limit, ScanRequest request) {
    RangeScan scan = tx.scan(range);
    List<Entry> entries = new ArrayList<>();
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    for (List<Entry> fetched :
        (request.getReverse() ? scan.reverse() : scan).limit(limit).pages()) {
      for (Entry entry : fetched) {
        Row row = row(entry, request.getBinary());
        bytes += row.getSerializedSize();
        if (bytes > PAGE_BYTES_MAX) {
          return new Page(entries, rows, true, tx.snapshot());
        }
        entries.add(entry);
        rows.add(row);
      }
    }
    return new Page(entries, rows, rows.size() == limit, tx.snapshot());
  }

  private static Row row(Entry entry, boolean isBinary) {
    Row.Builder row = Row.newBuilder().setVersion(entry.version().orElseThrow().packed());
    MessageFields.setKey(row, entry.key(), isBinary);
    MessageFields.setBytes(row, "value", entry.value().unsafeBytes(), isBinary);
    return row.build();
  }

  static ReadOptions options(String text) {
    String[] words = text.toLowerCase(Locale.ROOT).split(" ", 2);
    return switch (words.length == 1 ? words[0] : words[0] + " _") {
      case "", "strict" -> ReadOptions.STRICT;
      case "now" -> ReadOptions.NOW;
      case "session" -> ReadOptions.SESSION;
      case "nearest" -> ReadOptions.NEAREST;
      case "stale _" -> ReadOptions.stale(MessageFields.duration("reads", words[1]));
      case "max-staleness _" -> ReadOptions.maxStaleness(MessageFields.duration("reads", words[1]));
      case "at _" ->
          Version.parse(
                  "reads",
                  CallFailure.parsing("reads: expected a version", () -> Long.parseLong(words[1])))
              .snapshot();
      default ->
          throw CallFailure.invalid(
              "reads: expected strict, now, session, nearest, stale 5s, max-staleness 5s or at VERSION, not '"
                  + text
                  + "'");
    };
  }
}
