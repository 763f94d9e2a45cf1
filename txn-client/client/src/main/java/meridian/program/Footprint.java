package meridian.program;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.model.Key;

/// Internal: the keys that a program may access, which must be known in advance so that they can be
/// locked and their values sent to the nodes that run it.
///
/// @param reads whose values it needs
/// @param writes which it may set or delete
public record Footprint(SortedSet<Key> reads, SortedSet<Key> writes) {
  public Footprint {
    reads = Collections.unmodifiableSortedSet(new TreeSet<>(reads));
    writes = Collections.unmodifiableSortedSet(new TreeSet<>(writes));
  }

  /// None.
  public static final Footprint NONE = new Footprint(new TreeSet<>(), new TreeSet<>());

  /// The same and a key that a program has strayed to.
  public Footprint with(ProgramEnd.Strayed strayed) {
    SortedSet<Key> more = new TreeSet<>(strayed.isWrite() ? writes : reads);
    more.add(strayed.key());
    return strayed.isWrite() ? new Footprint(reads, more) : new Footprint(more, writes);
  }

  /// All of them.
  public SortedSet<Key> keys() {
    SortedSet<Key> keys = new TreeSet<>(reads);
    keys.addAll(writes);
    return keys;
  }
}
