package meridian.sql.h2;

import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;

/// Records the previous values of the keys that a statement writes. H2 evaluates the subqueries of
/// VALUES, DO UPDATE and RETURNING between or after its writes, and they must not see those writes.
final class BeforeImages {
  private NavigableMap<Key, Optional<Value>> images;

  /// Those of the statement within which a function or a trigger runs this one.
  private final Optional<BeforeImages> outer;

  /// Whether `images` are those of the outer statement or of a COPY, whose snapshot this one reads.
  private boolean isShared;

  /// The keys that functions and triggers have written during this statement.
  private final Set<Key> writtenWithin = new HashSet<>();

  private boolean isRecording;

  /// Whether reads return the recorded previous values. False during foreign key checks and
  /// cascades, which must see the statement's writes.
  private boolean isVisible = true;

  BeforeImages() {
    this(new TreeMap<>(), Optional.empty(), false);
  }

  private BeforeImages(
      NavigableMap<Key, Optional<Value>> images, Optional<BeforeImages> outer, boolean isShared) {
    this.images = images;
    this.outer = outer;
    this.isShared = isShared;
  }

  /// Returns the images for a statement that runs within this one.
  BeforeImages nested(boolean seesWrites) {
    return new BeforeImages(seesWrites ? new TreeMap<>() : images, Optional.of(this), !seesWrites);
  }

  /// Makes all executions add to the images of a COPY, or ends that.
  void share(Optional<NavigableMap<Key, Optional<Value>>> ofCopy) {
    images = ofCopy.orElseGet(TreeMap::new);
    isShared = ofCopy.isPresent();
  }

  /// Starts an execution of a statement.
  ///
  /// @param isNeeded whether it may read after it has written
  void begin(boolean isNeeded) {
    if (!isShared) {
      images.clear();
    }
    writtenWithin.clear();
    isRecording = isNeeded;
  }

  /// Records from now on, because the statement will write while it scans.
  void keep() {
    isRecording = true;
  }

  /// Notes the value of a key that is about to be written.
  void record(Key key, Supplier<Optional<Value>> value) {
    if (isRecording) {
      images.computeIfAbsent(key, any -> value.get());
    }
    if (outer.isPresent()) {
      outer.get().recordWithin(key, value);
    }
  }

  private void recordWithin(Key key, Supplier<Optional<Value>> value) {
    images.computeIfAbsent(key, any -> value.get());
    writtenWithin.add(key);
    outer.ifPresent(further -> further.recordWithin(key, value));
  }

  boolean isWrittenWithin(Key key) {
    return writtenWithin.contains(key);
  }

  /// Lets the statement see what its functions and triggers have written so far, if they have
  /// written one of some keys.
  void revealWrittenWithin(Supplier<List<Key>> keys) {
    if (!writtenWithin.isEmpty() && keys.get().stream().anyMatch(writtenWithin::contains)) {
      writtenWithin.forEach(images::remove);
      writtenWithin.clear();
    }
  }

  /// Whether a foreign key is being checked, or is cascading.
  boolean isChecking() {
    return !isVisible;
  }

  /// Whether a read of a key would not return its current value.
  boolean hides(Key key) {
    return isVisible && images.containsKey(key);
  }

  void withCurrentState(Runnable work) {
    boolean was = isVisible;
    isVisible = false;
    try {
      work.run();
    } finally {
      isVisible = was;
    }
  }

  /// Returns a range's entries as of the statement's start, given all of its current entries.
  List<Entry> ofRange(KeyRange range, List<Entry> current, boolean reverse) {
    if (!isVisible || images.isEmpty()) {
      return current;
    }
    var entries = new TreeMap<Key, Entry>();
    current.forEach(entry -> entries.put(entry.key(), entry));
    SortedMap<Key, Optional<Value>> tail = images.tailMap(range.start());
    range
        .end()
        .map(tail::headMap)
        .orElse(tail)
        .forEach(
            (key, image) -> {
              entries.remove(key);
              image.ifPresent(value -> entries.put(key, new Entry(key, value, Optional.empty())));
            });
    return List.copyOf((reverse ? entries.descendingMap() : entries).values());
  }

  /// Returns the keys' entries as of the statement's start, in list order, given their current
  /// entries.
  List<Entry> ofKeys(List<Key> keys, List<Entry> current) {
    if (keys.stream().noneMatch(this::hides)) {
      return current;
    }
    var now = new TreeMap<Key, Optional<Value>>();
    current.forEach(entry -> now.put(entry.key(), Optional.of(entry.value())));
    return keys.stream()
        .flatMap(
            key ->
                images.getOrDefault(key, now.getOrDefault(key, Optional.empty())).stream()
                    .map(value -> new Entry(key, value, Optional.empty())))
        .toList();
  }
}
