package meridian.gateway.kv;

import dev.meridian.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Value;
import meridian.txn.Entry;

/// The uncommitted writes that a caller sends with a read, so that its transaction sees them.
final class PendingWrites {
  static final PendingWrites NONE = new PendingWrites(List.of());

  /// Bounds the work of a read, which compares each row with each range.
  private static final int RANGES_MAX = 1_000;

  private final List<KeyRange> deleted = new ArrayList<>();

  /// The writes of each key since the last deletion of a range that contains it.
  private final NavigableMap<Key, List<Mutation.OfKey>> written = new TreeMap<>();

  PendingWrites(List<Write> writes) {
    for (Write write : writes) {
      switch (Mutation.of(write)) {
        case Mutation.OfKey one -> {
          refuse(Limits.complaintAboutBound(one.key()));
          written.computeIfAbsent(one.key(), _ -> new ArrayList<>()).add(one);
        }
        case Mutation.DeleteRange(List<KeyRange> parts) -> {
          parts.forEach(part -> writtenIn(part).clear());
          deleted.addAll(parts);
        }
      }
    }
    if (deleted.size() > RANGES_MAX) {
      throw new CallFailure(
          FailureReason.LIMIT_EXCEEDED,
          "pending deletes more than " + RANGES_MAX + " ranges: split the transaction");
    }
  }

  private Map<Key, List<Mutation.OfKey>> writtenIn(KeyRange range) {
    return range.isEmpty()
        ? Map.of()
        : range
            .end()
            .map(end -> written.subMap(range.start(), end))
            .orElseGet(() -> written.tailMap(range.start()));
  }

  /// How many stored rows a page should read to show `limit`. Without an allowance for deleted
  /// rows, a scan with a small limit would need a request for each of them.
  int rowsToRead(KeyRange range, int limit) {
    return Loops.any(deleted, part -> !part.intersect(range).isEmpty())
        ? Math.max(limit, Limits.PAGE_ROWS_MAX)
        : Math.min(limit + writtenIn(range).size(), Math.max(limit, Limits.PAGE_ROWS_MAX));
  }

  /// Whether any of the writes concerns a range.
  boolean touches(KeyRange range) {
    return !writtenIn(range).isEmpty() || Loops.any(deleted, range::overlaps);
  }

  /// Like [#applyTo], for rows without values.
  List<ReadRow> applyToKeys(KeyRange range, List<ReadRow> stored) {
    Map<Key, ReadRow> rows = new TreeMap<>();
    stored.stream()
        .filter(row -> !Loops.any(deleted, part -> part.contains(row.key())))
        .forEach(row -> rows.put(row.key(), row));
    writtenIn(range)
        .forEach(
            (key, writes) -> {
              if (writes.getLast() instanceof Mutation.Delete) {
                rows.remove(key);
              } else {
                rows.put(key, ReadRow.ofKey(key));
              }
            });
    return List.copyOf(rows.values());
  }

  /// Returns the rows of a range after the writes, in key order.
  List<ReadRow> applyTo(KeyRange range, List<ReadRow> stored) {
    Map<Key, Optional<ReadRow>> rows = new TreeMap<>();
    writtenIn(range).keySet().forEach(key -> rows.put(key, Optional.empty()));
    stored.forEach(row -> rows.put(row.key(), Optional.of(row)));
    rows.replaceAll(this::applyToKey);
    return rows.values().stream().flatMap(Optional::stream).toList();
  }

  Optional<ReadRow> applyToKey(Key key, Optional<ReadRow> stored) {
    Optional<ReadRow> row =
        Loops.any(deleted, range -> range.contains(key)) ? Optional.empty() : stored;
    for (Mutation.OfKey write : written.getOrDefault(key, List.of())) {
      row =
          switch (write) {
            case Mutation.Put put ->
                row(
                    key,
                    put.value(),
                    put.ttl().<Lifetime>map(Lifetime::of).orElse(Lifetime.none()));
            case Mutation.LeasedPut put -> {
              var leased = new Lifetime.Leased(put.lease());
              refuse(Limits.complaintAboutLifetime(leased));
              yield row(key, put.value(), leased);
            }
            case Mutation.Delete _ -> Optional.empty();
            case Mutation.Add add ->
                row(key, sum(row, add), row.map(ReadRow::lifetime).orElse(Lifetime.none()));
          };
    }
    return row;
  }

  private static Optional<ReadRow> row(Key key, Value value, Lifetime lifetime) {
    refuse(Limits.complaintAbout(value));
    return Optional.of(new ReadRow(new Entry(key, value, Optional.empty()), lifetime));
  }

  private static Value sum(Optional<ReadRow> counter, Mutation.Add add) {
    try {
      long before =
          counter
              .map(row -> row.entry().value().asNumber().orElseThrow(ArithmeticException::new))
              .orElse(0L);
      return Value.number(Math.addExact(before, add.delta()));
    } catch (ArithmeticException noNumber) {
      throw new CallFailure(
          FailureReason.PROGRAM_ABORTED,
          "cannot add to key " + add.key() + ": its value or the sum is not a number of 64 bits");
    }
  }

  private static void refuse(Optional<String> complaint) {
    if (complaint.isPresent()) {
      throw new CallFailure(FailureReason.LIMIT_EXCEEDED, "pending: " + complaint.get());
    }
  }
}
