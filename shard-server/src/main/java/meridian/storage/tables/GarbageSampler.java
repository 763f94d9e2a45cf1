package meridian.storage.tables;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;

/// Measures how many bytes a compaction of one shard would free (rule M36).
///
/// No total of a table can tell this, since one small deletion may hide a megabyte in another. So
/// the sampler picks bytes of the tables at random, and looks up whether the row around each is
/// still needed. A row is thus picked in proportion to its size, whatever hides it. With 512
/// samples or more, the standard error is below 2% of the shard.
final class GarbageSampler {
  private static final int SAMPLES_MIN = 512;

  /// Small tables get no more samples per block than this.
  private static final int SAMPLES_PER_BLOCK_MAX = 8;

  /// Larger rows are remembered, or each estimate would read all of a shard of large values.
  private static final int REREAD_BYTES_MAX = 16 << 10;

  /// @param bytes the size of the garbage and of the rows that the shard needs
  /// @param isComplete whether all samples were readable
  record Estimate(long garbageBytes, long bytes, boolean isComplete) {}

  /// What an estimate depends on.
  ///
  /// @param shared the slices of the same files that other shards or parcels list
  record Subject(RowSet rows, long horizonSlot, List<Slice> shared) {}

  private record Place(long file, long offset) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      return file != other.file
          ? Long.compare(file, other.file)
          : Long.compare(offset, other.offset);
    }
  }

  /// A row without its payload.
  ///
  /// @param end the offset of the table's next row
  /// @param isNewest whether the table has no newer row of the key
  /// @param isHidden whether a newer row is known to be behind the horizon
  private record Sample(Place start, long end, Row row, boolean isNewest, boolean isHidden) {
    boolean contains(Place place) {
      return start.file == place.file && start.offset <= place.offset && place.offset < end;
    }

    boolean isIn(Slice slice) {
      return slice.table().file() == start.file
          && slice.span().contains(row.position())
          && row.ts() >= slice.table().tsMin();
    }
  }

  private final RunReader reader;
  private final long strideMin;
  private NavigableMap<Place, Sample> large = new TreeMap<>();

  GarbageSampler(RunReader reader, TableOptions options) {
    this.reader = reader;
    this.strideMin = Math.ceilDiv(options.blockBytes(), SAMPLES_PER_BLOCK_MAX);
  }

  Estimate estimate(Subject subject) {
    SortedMap<Long, Table> tables = new TreeMap<>();
    for (Run run : subject.rows.runs()) {
      run.slices().forEach(slice -> tables.put(slice.table().file(), slice.table()));
    }
    long total = tables.values().stream().mapToLong(Table::bytes).sum();
    // A power of two seldom changes, so that the same rows are picked again.
    long stride = Math.max(strideMin, Long.highestOneBit(total / SAMPLES_MIN));
    NavigableMap<Place, Sample> picked = new TreeMap<>();
    long garbage = 0;
    long bytes = 0;
    boolean isComplete = true;
    for (Table table : tables.values()) {
      var random = new SplittableRandom(table.file());
      for (long from = 0; from < table.bytes(); from += stride) {
        var place = new Place(table.file(), from + random.nextLong(stride));
        if (place.offset >= table.bytes()) {
          break;
        }
        try {
          Sample sample = find(picked, place).orElseGet(() -> pick(table, place, subject));
          picked.put(sample.start, sample);
          if (!Loops.any(subject.shared, sample::isIn) || isListed(sample, subject.rows)) {
            bytes += stride;
            garbage += isGarbage(sample, subject) ? stride : 0;
          }
        } catch (DamagedBlock unknown) {
          bytes += stride;
          isComplete = false;
        }
      }
    }
    picked.values().removeIf(sample -> sample.end - sample.start.offset <= REREAD_BYTES_MAX);
    large = picked;
    return new Estimate(garbage, bytes, isComplete);
  }

  private static Optional<Sample> find(NavigableMap<Place, Sample> samples, Place place) {
    return Optional.ofNullable(samples.floorEntry(place))
        .map(Map.Entry::getValue)
        .filter(sample -> sample.contains(place));
  }

  private Sample pick(Table table, Place place, Subject subject) {
    Sample sample = find(large, place).orElseGet(() -> read(table, place));
    return sample.isHidden || !isHidden(sample, subject)
        ? sample
        : new Sample(sample.start, sample.end, sample.row, sample.isNewest, true);
  }

  /// Reads the row that has a byte, from the nearest start of a block in either tree.
  private Sample read(Table table, Place place) {
    var whole = new Slice(table.withTimestamps(0, table.tsMax()), RowSpan.ALL, table.bytes());
    var nearest = new TreeCursor.BlockStart(RowPosition.START, 0);
    for (Table.Tree tree : table.trees()) {
      Optional<TreeCursor.BlockStart> start =
          new TreeCursor(reader.blocks(), whole, tree, RowSpan.ALL, false).seek(place.offset);
      if (start.isPresent() && start.get().offset() >= nearest.offset()) {
        nearest = start.get();
      }
    }
    RowCursor rows =
        reader.allRows(
            List.of(new Run(0, List.of(whole))), new RowSpan(nearest.position(), RowPosition.END));
    long start = nearest.offset();
    Row row = rows.next().orElseThrow();
    while (start + row.sizeBytes() <= place.offset) {
      start += row.sizeBytes();
      row = rows.next().orElseThrow();
    }
    var only = new RowSpan(row.position(), row.position().next());
    boolean isNewest =
        table.history().isEmpty()
            || new TreeCursor(reader.blocks(), whole, table.newest(), only, false)
                .next()
                .isPresent();
    return new Sample(
        new Place(place.file, start),
        start + row.sizeBytes(),
        Row.of(row.key(), row.ts(), row.slot(), row.kind(), new byte[0]),
        isNewest,
        false);
  }

  private boolean isHidden(Sample sample, Subject subject) {
    Row row = sample.row;
    var newer = new RowSpan(RowPosition.before(row.key()), row.position());
    List<Run> candidates =
        subject.rows.runs().stream()
            .flatMap(run -> run.overlapping(newer).stream())
            .filter(slice -> slice.table().tsMax() > row.ts())
            .filter(slice -> !sample.isNewest || slice.table().file() != sample.start.file)
            .map(slice -> new Run(0, List.of(slice)))
            .toList();
    // The first lookup uses the Bloom filters, and mostly finds nothing.
    return reader.newest(candidates, row.key(), Timestamp.MAX).isPresent()
        && reader
            .allRows(candidates, newer, true, Timestamp.ZERO)
            .next()
            .filter(next -> next.slot() <= subject.horizonSlot)
            .isPresent();
  }

  private static boolean isListed(Sample sample, RowSet rows) {
    var only = new RowSpan(sample.row.position(), sample.row.position().next());
    return Loops.any(rows.allRuns(), run -> Loops.any(run.overlapping(only), sample::isIn));
  }

  /// Whether a merge would drop a row, or a trimmed slice has left it behind in its file.
  private static boolean isGarbage(Sample sample, Subject subject) {
    Row row = sample.row;
    boolean isSpentDeletion = row.isDeletion() && row.slot() <= subject.horizonSlot;
    // Merges pass over damage, and keep the deletions that it may need (rule M29).
    return (sample.isHidden || isSpentDeletion || !isListed(sample, subject.rows))
        && !Loops.any(subject.rows.damaged(), slice -> slice.span().keys().contains(row.key()));
  }
}
