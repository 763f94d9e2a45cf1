package meridian.sql.engine.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.client.Wanted;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.catalog.Batches;
import meridian.txn.Entry;

/// Reads the entries in many ranges, in the order of their keys. One round of requests serves up to
/// a thousand ranges in each tablespace.
final class EntryCursor {
  /// How much larger a page is than all before it, if the reader wants few rows at a time.
  private static final int PAGE_GROWTH = 8;

  /// How many entries of a range are read page by page, before it is read ahead.
  private static final int STREAMED_FROM_ROWS = 2 * Limits.PAGE_ROWS_MAX;

  /// A range, with the entries that have been read but not yet returned.
  private static final class Part {
    final ArrayDeque<Entry> entries = new ArrayDeque<>(1);
    KeyRange left;

    /// The pages of `left`, once the range has turned out to be long.
    Optional<Iterator<List<Entry>>> stream = Optional.empty();

    long read;

    Part(KeyRange left) {
      this.left = left;
    }

    boolean needsPage() {
      return entries.isEmpty() && !left.isEmpty();
    }
  }

  private final Storage storage;
  private final boolean isReversed;
  private final List<ArrayDeque<Part>> streams = new ArrayList<>();
  private List<List<KeyRange>> following = List.of();
  private long returned;

  /// @param streams for each tablespace, disjoint ranges in the order of the result
  EntryCursor(Storage storage, List<List<KeyRange>> streams, boolean isReversed) {
    this.storage = storage;
    this.isReversed = isReversed;
    add(streams);
  }

  /// Gives it further streams, of which it reads nothing until it has returned all earlier entries.
  EntryCursor followedBy(List<List<KeyRange>> others) {
    following = others;
    return this;
  }

  private void add(List<List<KeyRange>> added) {
    for (List<KeyRange> ranges : added) {
      var parts = new ArrayDeque<Part>();
      ranges.forEach(range -> parts.add(new Part(range)));
      streams.add(parts);
    }
  }

  /// Returns the entries that the next page has, or none after the last one.
  List<Entry> next(int wanted) {
    int pageRows = Math.clamp(Math.max(wanted, returned * PAGE_GROWTH), 1, Limits.PAGE_ROWS_MAX);
    var found = new ArrayList<Entry>();
    while (found.size() < pageRows && dropFinished()) {
      if (!needsPage()) {
        found.add(earliest().entries.removeFirst());
      } else if (found.isEmpty()) {
        fetch(pageRows);
      } else {
        break;
      }
    }
    if (found.isEmpty() && !following.isEmpty()) {
      add(following);
      following = List.of();
      return next(wanted);
    }
    returned += found.size();
    return found;
  }

  private boolean needsPage() {
    for (ArrayDeque<Part> parts : streams) {
      if (parts.getFirst().needsPage()) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether any range may have more entries.
  private boolean dropFinished() {
    for (ArrayDeque<Part> parts : streams) {
      while (!parts.isEmpty()
          && parts.getFirst().entries.isEmpty()
          && parts.getFirst().left.isEmpty()) {
        parts.removeFirst();
      }
    }
    streams.removeIf(ArrayDeque::isEmpty);
    return !streams.isEmpty();
  }

  private Part earliest() {
    if (streams.size() == 1) {
      return streams.getFirst().getFirst();
    }
    Comparator<Part> order =
        Comparator.comparing(part -> SqlKeyLayout.unplaced(part.entries.getFirst().key()));
    return streams.stream()
        .map(ArrayDeque::getFirst)
        .min(isReversed ? order.reversed() : order)
        .orElseThrow();
  }

  /// Takes the next page of each tablespace's current range, if that is long. Returns whether it
  /// has done so for any.
  private boolean fetchStreamed() {
    boolean hasFetched = false;
    for (ArrayDeque<Part> stream : streams) {
      Part part = stream.getFirst();
      if (part.needsPage() && part.stream.isEmpty() && part.read >= STREAMED_FROM_ROWS) {
        part.stream = storage.stream(part.left, isReversed);
      }
      if (part.needsPage() && part.stream.isPresent()) {
        hasFetched = true;
        if (part.stream.get().hasNext()) {
          List<Entry> page = part.stream.get().next();
          storage.countStreamed(page);
          part.entries.addAll(page);
        } else {
          part.left = KeyRange.NONE;
        }
      }
    }
    return hasFetched;
  }

  private void fetch(int pageRows) {
    if (fetchStreamed()) {
      return;
    }
    var parts = new ArrayList<Part>();
    var wanted = new ArrayList<Wanted>();
    for (ArrayDeque<Part> stream : streams) {
      Iterator<Part> all = stream.iterator();
      for (int i = 0; i < Batches.SIZE && all.hasNext(); i++) {
        Part part = all.next();
        if (part.needsPage()) {
          parts.add(part);
          wanted.add(new Wanted(part.left, part.left.isPoint() ? 0 : pageRows, isReversed));
        }
      }
    }
    List<Storage.Page> pages = storage.read(wanted);
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).entries.addAll(pages.get(i).entries());
      parts.get(i).read += pages.get(i).entries().size();
      parts.get(i).left = pages.get(i).left();
    }
  }
}
