package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableKeys;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// Turns the searches of a table into the ranges of keys that its placement has for them.
///
/// @param mayLock whether the rows may be locked. Locks are on the primary copy of a replicated
///   table, so its rows must then be read there (rule C29).
record TableReader(KeyValueTable table, Storage storage, boolean mayLock) {
  /// The most bytes that a tablespace adds to a key.
  private static final int PREFIX_BYTES_MAX = 8;

  TableReader {
    storage.use(table);
    if (mayLock) {
      for (long tablespace : table.description().definition().keys().parts()) {
        storage.footprint().targets.add(SqlKeyLayout.in(tablespace, table.rows.prefix()));
      }
    }
  }

  RowCursor open(KeyValueTable.Path path, List<Table.Range> ranges, boolean isReversed) {
    return new RowCursor(
        this,
        path.index(),
        new EntryCursor(storage, streams(path, ranges, isReversed), isReversed));
  }

  /// Opens the entries in the session's home, followed by those in the other tablespaces.
  RowCursor openHomeFirst(KeyValueTable.Path path, List<Table.Range> ranges) {
    Map<Long, List<KeyRange>> parts =
        streams(path, ranges, false).stream()
            .flatMap(List::stream)
            .collect(
                Collectors.groupingBy(
                    range -> SqlKeyLayout.tablespaceOf(range.start()),
                    TreeMap::new,
                    Collectors.toList()));
    List<KeyRange> near = requireNonNullElse(parts.remove(storage.home()), List.of());
    return new RowCursor(
        this,
        path.index(),
        new EntryCursor(storage, List.of(near), false).followedBy(List.copyOf(parts.values())));
  }

  /// Opens the primary copy of the rows, in the order of their keys.
  ///
  /// @param from the least key to read; empty for the first row
  RowCursor openAt(Key from) {
    TableKeys keys = table.description().definition().keys();
    // The table may have moved since the key was chosen.
    Key start = from.isEmpty() || table.homes.isPresent() ? from : keys.primary(from);
    // The tablespaces are not in the order of their keys.
    List<KeyRange> ranges =
        new ArrayList<>(keys.rows().stream().dropWhile(part -> !part.contains(start)).toList());
    if (ranges.isEmpty()) {
      ranges.addAll(keys.rows());
    } else {
      ranges.set(0, new KeyRange(start, ranges.getFirst().end()));
    }
    return new RowCursor(this, table.rows, new EntryCursor(storage, List.of(ranges), false));
  }

  /// Opens some ranges of the primary key, without the rows up to one.
  ///
  /// @param last the suffix of that row; empty for none
  RowCursor openAfter(Optional<Value> last, List<Table.Range> ranges) {
    Optional<Key> start = last.map(suffix -> SqlKeyLayout.unplaced(table.rowKey(suffix)).next());
    last.ifPresent(this::useValuesOf);
    List<List<KeyRange>> streams =
        streams(table.path(table.indexes().getFirst()), ranges, false).stream()
            .map(stream -> stream.stream().map(range -> from(start, range)).toList())
            .toList();
    return new RowCursor(this, table.rows, new EntryCursor(storage, streams, false));
  }

  private static KeyRange from(Optional<Key> unplaced, KeyRange range) {
    return unplaced.isEmpty() || range.isEmpty()
        ? range
        : range.intersect(
            KeyRange.from(
                SqlKeyLayout.in(SqlKeyLayout.tablespaceOf(range.start()), unplaced.get())));
  }

  /// Returns the ranges of keys to read in each tablespace, as [EntryCursor] takes them.
  List<List<KeyRange>> streams(
      KeyValueTable.Path path, List<Table.Range> ranges, boolean isReversed) {
    StoredIndex index = path.index();
    List<Field> fields = path.fields();
    if (table.homes.isEmpty() || table.homes.get().isGlobal(index)) {
      if (ranges.size() == 1) { // Most statements search for one key, and need no merging.
        KeyRange only = index.keys(ranges.getFirst(), fields);
        return List.of(only.isEmpty() ? List.of() : List.of(nearest(only)));
      }
      return List.of(
          disjoint(ranges.stream().map(range -> index.keys(range, fields)), isReversed).stream()
              .map(this::nearest)
              .toList());
    }
    Homes homes = table.homes.get();
    SortedMap<String, Long> names = homes.placement().homes();
    List<List<KeyRange>> streams = new ArrayList<>();
    for (String home : (isReversed ? names.reversed() : names).keySet()) {
      List<KeyRange> parts =
          disjoint(
              ranges.stream()
                  .flatMap(range -> path.selectsHome() ? within(home, range) : Stream.of(range))
                  .map(range -> homes.part(index, index.keys(range, fields), home)),
              isReversed);
      if (!parts.isEmpty()) {
        storage.useValuesOf(requireNonNull(names.get(home)));
        streams.add(parts);
      }
    }
    return path.selectsHome() ? List.of(streams.stream().flatMap(List::stream).toList()) : streams;
  }

  /// Merges the ranges that overlap, and sorts them in the direction of the scan.
  private static List<KeyRange> disjoint(Stream<KeyRange> ranges, boolean isReversed) {
    var merged = new ArrayList<KeyRange>();
    var sorted = new ArrayList<KeyRange>();
    ranges.forEach(sorted::add);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort(Comparator.comparing(KeyRange::start));
    for (KeyRange next : sorted) {
      if (merged.isEmpty() || !merged.getLast().overlaps(next)) {
        merged.add(next);
      } else if (!merged.getLast().covers(next)) {
        merged.add(new KeyRange(merged.removeLast().start(), next.end()));
      }
    }
    return isReversed ? merged.reversed() : merged;
  }

  /// Returns what remains of a range, whose first column names a tablespace, within one of them.
  private static Stream<Table.Range> within(String home, Table.Range range) {
    List<? extends @Nullable Object> prefix = range.prefix();
    if (prefix.isEmpty()) {
      return Stream.of(Table.Range.ALL);
    }
    return home.equals(prefix.getFirst())
        ? Stream.of(new Table.Range(prefix.subList(1, prefix.size()), range.low(), range.high()))
        : Stream.empty();
  }

  /// Moves a range of the primary copy to the copy that the session reads.
  KeyRange nearest(KeyRange range) {
    boolean readsAtHome =
        !mayLock
            && table.homes.isEmpty()
            && table.isReadableIn(storage.home())
            && !range.isEmpty()
            && Math.max(range.start().size(), range.end().orElseThrow().size()) + PREFIX_BYTES_MAX
                <= Limits.KEY_BYTES_MAX;
    return readsAtHome ? SqlKeyLayout.in(storage.home(), range) : range;
  }

  /// Reads the rows to which index entries point, in one round of requests.
  List<Optional<Value>> rows(List<Value> suffixes) {
    var keys = new ArrayList<Key>(suffixes.size());
    for (Value suffix : suffixes) {
      useValuesOf(suffix);
      keys.add(nearest(KeyRange.point(table.rowKey(suffix))).start());
    }
    return storage.getAll(keys);
  }

  /// Notes that the statement has values of a row, which may have to stay in its tablespace.
  void useValuesOf(Value suffix) {
    if (table.homes.isPresent()) {
      storage.useValuesOf(SqlKeyLayout.tablespaceOf(table.rowKey(suffix)));
    }
  }

  /// Returns the part of a key after the prefix of its index, in whichever tablespace.
  Value suffixOf(StoredIndex index, Key key) {
    Key prefix = index.prefix();
    int start =
        key.startsWith(prefix)
            ? prefix.size()
            : SqlKeyLayout.in(SqlKeyLayout.tablespaceOf(key), prefix).size();
    return Value.wrap(Arrays.copyOfRange(key.unsafeBytes(), start, key.size()));
  }
}
