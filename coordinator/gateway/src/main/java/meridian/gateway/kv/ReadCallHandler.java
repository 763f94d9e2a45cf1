package meridian.gateway.kv;

import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GetResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.Database;
import meridian.client.OpenTransaction;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.RetriableException;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.txn.ParkedTurns;

/// Implements the Get call.
record ReadCallHandler(Database db, CallMemoryBudget allowance) {
  GetResponse get(GetRequest request) {
    List<Key> keys = keys(request);
    var pending = new PendingWrites(request.getPendingList());
    Optional<HoldToken> hold = HoldToken.of(request, db);
    if (request.getForUpdate() && !keys.isEmpty()) {
      return getForUpdate(request, keys, pending, hold);
    }
    var response =
        response(
            request,
            keys,
            db.reading(options(db, request.getReads()), tx -> read(tx, keys, request)),
            pending);
    if (hold.isPresent()) {
      db.stateless().extend(hold.get().turns());
      response.setHold(request.getHold());
    }
    return response.build();
  }

  private GetResponse getForUpdate(
      GetRequest request, List<Key> keys, PendingWrites pending, Optional<HoldToken> earlier) {
    if (!request.getReads().isEmpty()) {
      throw CallFailure.invalid("forUpdate always reads the latest values: omit reads");
    }
    keys.forEach(Mutation::checkWritable);
    try (OpenTransaction tx = db.begin(db.options().timeout())) {
      HoldToken hold =
          earlier.map(token -> token.advancedTo(db.now())).orElseGet(() -> HoldToken.first(tx));
      ParkedTurns turns = db.stateless().lockForUpdate(tx, hold.turns(), keys);
      return response(request, keys, read(tx, keys, request), pending)
          .setHold(hold.with(turns).format())
          .build();
    } catch (RetriableException failed) {
      throw failed.errorReason() == ErrorReason.CONFLICT
          ? CallFailure.conflict(
              "deadlock among reads for update: start again, and read keys in the same order or in one call")
          : failed;
    }
  }

  private static List<Optional<ReadRow>> read(
      ReadTransaction tx, List<Key> keys, GetRequest request) {
    if (keys.size() > 1) {
      tx.getAll(keys); // prefetch all keys in one round trip
    }
    return keys.stream()
        .map(key -> tx.getEntry(key).map(entry -> ReadRow.of(tx, entry, request.getLifetimes())))
        .toList();
  }

  static long bytes(List<Optional<ReadRow>> rows) {
    return Loops.sum(rows, row -> row.isPresent() ? row.get().bytes() : 0);
  }

  /// @param stored what was found for each of the keys
  GetResponse.Builder response(
      GetRequest request, List<Key> keys, List<Optional<ReadRow>> stored, PendingWrites pending) {
    Map<Key, Optional<ReadRow>> applied = new TreeMap<>();
    List<Optional<ReadRow>> rows = new ArrayList<>();
    for (Optional<ReadRow> row : stored) {
      rows.add(applied.computeIfAbsent(keys.get(rows.size()), key -> pending.applyToKey(key, row)));
    }
    long bytes = Math.max(bytes(stored), bytes(rows));
    if (bytes > MessageBudget.MESSAGE_BYTES_MAX) {
      throw new CallFailure(
          FailureReason.LIMIT_EXCEEDED,
          "the rows have %d bytes, the limit is %d: get fewer keys"
              .formatted(bytes, MessageBudget.MESSAGE_BYTES_MAX));
    }
    allowance.hold(bytes); // a repeated key is fetched once, but returned each time
    var response = GetResponse.newBuilder().setSession(db.sessionToken());
    var format =
        new ReadRow.Format(
            request.getBinary(),
            request.getTuples(),
            true,
            request.getLifetimes() ? Optional.of(db.now()) : Optional.empty());
    for (int i = 0; i < keys.size(); i++) {
      rows.get(i).ifPresent(row -> response.addRows(row.toMessage(format)));
      response.addFound(rows.get(i).isPresent());
      if (!request.getOmitSeen()) {
        response.addSeen(
            ReadToken.of(
                    KeyRange.point(keys.get(i)),
                    stored.get(i).map(row -> List.of(row.entry())).orElse(List.of()))
                .format());
      }
    }
    return response;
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

  /// A snapshot with every acknowledged write. Later calls may read any key at its timestamp. A
  /// learner promises no freshness.
  private static ReadOptions freshSnapshot(Database db, KeyRange keys) {
    return db.isOnLearner()
        ? ReadOptions.stale(Duration.ZERO)
        : ReadOptions.at(db.afterAllCommits(keys));
  }

  static ReadOptions options(Database db, String text) {
    return options(db, text, KeyRange.ALL);
  }

  /// @param keys all that will be read with the options
  static ReadOptions options(Database db, String text, KeyRange keys) {
    String[] words = text.toLowerCase(Locale.ROOT).split(" ", 2);
    return switch (words.length == 1 ? words[0] : words[0] + " _") {
      case "", "strict" -> ReadOptions.STRICT;
      case "now" -> ReadOptions.NOW;
      case "session" -> ReadOptions.SESSION;
      case "snapshot" -> freshSnapshot(db, keys);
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
              "reads: expected strict, now, session, snapshot, nearest, stale 5s, max-staleness 5s or at VERSION, not '"
                  + text
                  + "'");
    };
  }
}
