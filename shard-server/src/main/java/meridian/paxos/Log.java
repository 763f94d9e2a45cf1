package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.EntryFormat;
import meridian.entry.LogEntry;
import meridian.model.Invariant;

/// The in-memory copy of a replica's log, which mirrors the writes submitted to the disk. It has no
/// holes (rule P1). The shard state has the effects of the entries truncated from its front.
public final class Log {
  /// The maximum number of shard ids in the entries of one message. It is well within the
  /// receiver's limit on list elements (rule M8).
  private static final long RUN_SHARDS_NAMED_MAX = 100_000;

  /// This many applied entries stay decoded, since a follower may still need them.
  private static final int RECENT_ENTRIES = 32;

  /// The number of slots whose entries are packed together.
  private static final int PACKED_ENTRIES = 32;

  /// The largest applied command that is kept in encoded form. Encoding a larger one would save no
  /// memory: it consists mostly of values, which it shares with the unflushed state.
  private static final int ENCODED_BYTES_MAX = 1_024;

  /// Stands for the entry of one slot, or for those of several.
  sealed interface Held permits Decoded, PackedEntries {
    LogEntry entry(long slot);

    Ballot origin(long slot);

    long sizeBytes(long slot);
  }

  record Decoded(LogEntry entry, long sizeBytes) implements Held {
    @Override
    public LogEntry entry(long slot) {
      return entry;
    }

    @Override
    public Ballot origin(long slot) {
      return entry.origin();
    }

    @Override
    public long sizeBytes(long slot) {
      return sizeBytes;
    }
  }

  private final List<Held> entries = new ArrayList<>();

  /// The last slot truncated from the front, and its entry's origin. The entries start at the next
  /// slot.
  private long cutThrough;

  private Ballot cutOrigin;

  /// Creates a log whose entries start after slot `cutThrough`.
  ///
  /// @param cutOrigin the ballot in which the entry in slot `cutThrough` was first appended
  public Log(long cutThrough, Ballot cutOrigin, List<LogEntry> entries) {
    this.cutThrough = cutThrough;
    this.cutOrigin = cutOrigin;
    entries.forEach(this::append);
  }

  /// Returns the first slot still held, or one past the last slot if the log is empty.
  public long slotFirst() {
    return cutThrough + 1;
  }

  /// The last slot of the log, 0 before the first.
  public long slotLast() {
    return cutThrough + entries.size();
  }

  /// Whether this slot's entry is still held.
  public boolean holds(long slot) {
    return slot > cutThrough && slot <= slotLast();
  }

  /// The entry in a slot that is still held.
  public LogEntry get(long slot) {
    return entries.get(index(slot)).entry(slot);
  }

  /// The size of an entry that is still held, without decoding it.
  public long sizeBytes(long slot) {
    return entries.get(index(slot)).sizeBytes(slot);
  }

  private int index(long slot) {
    if (!holds(slot)) {
      throw new Invariant.Broken("no slot %s in [%s, %s]".formatted(slot, slotFirst(), slotLast()));
    }
    return (int) (slot - cutThrough - 1);
  }

  /// Packs the applied entries that are no longer recent, a run at a time. They are rarely read
  /// again, and the JVM's garbage collector would copy some twenty objects for each.
  void applied(long slotApplied, EntryFormat format) {
    long last = slotApplied - RECENT_ENTRIES;
    if (last % PACKED_ENTRIES != 0 || !holds(last)) {
      return;
    }
    List<Decoded> run = new ArrayList<>();
    for (long slot = Math.max(slotFirst(), last - PACKED_ENTRIES + 1); slot <= last; slot++) {
      if (entries.get(index(slot)) instanceof Decoded decoded
          && decoded.sizeBytes() <= ENCODED_BYTES_MAX * commandCount(decoded.entry())) {
        run.add(decoded);
      }
    }
    if (!run.isEmpty()) {
      var packed = new PackedEntries(run, format);
      run.forEach(decoded -> entries.set(index(decoded.entry().slot()), packed));
    }
  }

  private static long commandCount(LogEntry entry) {
    return entry.command() instanceof Command.CommitBatch batch ? batch.members().size() : 1;
  }

  /// Returns whether the entry in a slot is known to have been created in ballot `origin`.
  public boolean matches(long slot, Ballot origin) {
    return slot == cutThrough
        ? cutOrigin.equals(origin)
        : holds(slot) && originOf(slot).equals(origin);
  }

  /// Returns the ballot that created a held entry, or the last entry truncated from the front.
  public Ballot originOf(long slot) {
    return slot == cutThrough ? cutOrigin : entries.get(index(slot)).origin(slot);
  }

  /// Returns the entries from a slot on, which must not be truncated: at most `entriesMax` entries
  /// and about `bytesMax` bytes, but at least one if there is any.
  public List<LogEntry> from(long slot, int entriesMax, long bytesMax) {
    Invariant.check(slot >= slotFirst(), "slot %s was cut, the first is %s", slot, slotFirst());
    List<LogEntry> run = new ArrayList<>();
    long bytes = 0;
    long named = 0;
    for (long s = slot; s <= slotLast() && run.size() < entriesMax && bytes < bytesMax; s++) {
      LogEntry entry = get(s);
      bytes += sizeBytes(s);
      run.add(entry);
      named += entry.shardsNamed();
      if (named >= RUN_SHARDS_NAMED_MAX) {
        break;
      }
    }
    return run;
  }

  /// Returns the last slot to truncate so that at most `entriesMax` entries and about `bytesMax`
  /// bytes remain.
  public long cutThroughToKeep(long entriesMax, long bytesMax) {
    long slot = slotLast();
    long bytes = 0;
    while (slot > cutThrough && slotLast() - slot < entriesMax) {
      bytes += sizeBytes(slot);
      if (bytes > bytesMax) {
        break;
      }
      slot--;
    }
    return slot;
  }

  void append(LogEntry entry) {
    Invariant.check(
        entry.slot() == slotLast() + 1, "slot %s after slot %s", entry.slot(), slotLast());
    entries.add(new Decoded(entry, entry.sizeBytes()));
  }

  void truncate(long slotFrom) {
    Invariant.check(
        slotFrom >= slotFirst(), "truncating at %s, the first is %s", slotFrom, slotFirst());
    if (slotFrom <= slotLast()) {
      entries.subList((int) (slotFrom - slotFirst()), entries.size()).clear();
    }
  }

  /// Drops the entries up to and including a slot. A shorter log continues just after that slot.
  void cut(long slotThrough, Ballot origin) {
    if (slotThrough <= cutThrough) {
      return;
    }
    int dropped = (int) Math.min(slotThrough - cutThrough, entries.size());
    entries.subList(0, dropped).clear();
    cutThrough = slotThrough;
    cutOrigin = origin;
  }
}
