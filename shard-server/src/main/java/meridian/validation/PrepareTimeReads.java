package meridian.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Command;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.program.Inputs;
import meridian.state.ShardState;
import meridian.storage.Version;
import meridian.txn.Reading;

/// Reads the values that a transaction requests together with its vote (rule S7). Its locks keep
/// them unchanged while it is prepared, so the answers of all participants hold at a single point
/// in time: when the last of their votes was chosen.
public final class PrepareTimeReads {
  /// The size limit for the answers of all participants together, which the coordinator forwards in
  /// one message.
  private static final long BYTES_MAX = Limits.MESSAGE_BYTES_MAX / 2;

  /// The approximate encoding overhead of a page or a row, beyond its keys and values.
  private static final int OVERHEAD_BYTES = 32;

  private PrepareTimeReads() {}

  /// The pages that were read, and the largest timestamp of a deletion in their ranges.
  public record Found(List<Reading.Page> pages, Timestamp deletion) {}

  public static boolean readsAtVote(TxnPart part) {
    return Loops.any(part.reads(), Observed::isAtVote);
  }

  /// Returns the values that a part's programs read in this shard, or empty if they are too large
  /// to send with a vote.
  ///
  /// @throws meridian.storage.CorruptRecord if one of them is damaged
  public static Optional<Inputs> inputs(TxnPart part, LogTail tail) {
    if (!part.hasPrograms()) {
      return Optional.of(Inputs.NONE);
    }
    ReplyBudget room = new ReplyBudget(bytesMax(part));
    SortedMap<Key, Optional<Value>> values = new TreeMap<>();
    for (Observed read : part.reads()) {
      Key key = read.range().start();
      Optional<Version> version = tail.latest(key);
      room.take(read.range());
      version.ifPresent(found -> room.take(key, found));
      values.put(key, version.flatMap(Version::value));
    }
    return room.isEnough()
        ? Optional.of(withLifetimes(new Inputs(values), part, tail))
        : Optional.empty();
  }

  /// Returns the inputs plus the lifetime (deadline or lease) of each key that the part reads. A
  /// program that adds to a counter must preserve the counter's lifetime (rule X5). The leader
  /// looks the lifetimes up itself, since a coordinator does not forward them.
  ///
  /// @throws meridian.storage.CorruptRecord if one of the keys is damaged
  public static Inputs withLifetimes(Inputs inputs, TxnPart part, LogTail tail) {
    if (!tail.hasLifetimes() || !part.hasPrograms()) {
      return inputs;
    }
    SortedMap<Key, Lifetime> lifetimes = new TreeMap<>();
    for (Observed read : part.reads()) {
      Key key = read.range().start();
      tail.latest(key).ifPresent(version -> lifetimes.put(key, version.lifetime()));
    }
    return new Inputs(inputs.values(), lifetimes);
  }

  /// Returns the inputs of a prepared part's programs. Its locks have kept them unchanged since the
  /// vote.
  public static Inputs lockedInputs(TxnPart part, ShardState shardState) {
    if (part.programs().isEmpty()) {
      return Inputs.NONE;
    }
    SortedMap<Key, Optional<Value>> values = new TreeMap<>();
    for (Observed read : part.reads()) {
      Key locked = read.range().start();
      values.put(locked, shardState.latest(locked).flatMap(Version::value));
    }
    return new Inputs(values);
  }

  public static AbortReason inputsTooLarge(TxnPart part) {
    return AbortReason.of(
        AbortReason.Kind.INVALID,
        "its programs read more than "
            + Limits.PAGE_ROWS_MAX
            + " keys or "
            + bytesMax(part)
            + " bytes of "
            + part.shard()
            + ": read less in one program");
  }

  private static long bytesMax(TxnPart part) {
    return BYTES_MAX / part.participants().size();
  }

  /// Returns the inputs of a one-phase commit's programs, in the form in which a vote reports them.
  public static Found of(ShardId shard, int generation, long slot, Command.OnePhase done) {
    List<Reading.Page> pages = new ArrayList<>();
    done.inputs()
        .values()
        .forEach(
            (key, value) -> {
              List<Reading.Row> rows =
                  value.stream().map(v -> new Reading.Row(key, v, done.ts())).toList();
              pages.add(
                  new Reading.Page(
                      shard, generation, slot, KeyRange.point(key), rows, Optional.empty()));
            });
    return new Found(pages, Timestamp.ZERO);
  }

  /// The remaining rows and bytes that may be sent with a vote.
  private static final class ReplyBudget {
    private long bytes;
    private int rows = Limits.PAGE_ROWS_MAX;

    ReplyBudget(long bytes) {
      this.bytes = bytes;
    }

    void take(KeyRange range) {
      bytes -= OVERHEAD_BYTES + range.start().size() + range.end().map(Key::size).orElse(0);
    }

    void take(Key key, Version version) {
      rows--;
      bytes -=
          OVERHEAD_BYTES
              + key.size()
              + version.value().map(Value::size).orElse(0)
              + version.lifetime().sizeBytes();
    }

    boolean isEnough() {
      return rows >= 0 && bytes >= 0;
    }
  }

  /// Reads a part's ranges as of the vote that the leader has just appended. If the result is too
  /// large to send with a vote, it is a single empty page that leaves the whole range unread. The
  /// coordinator then switches to another kind of read without waiting for a timeout.
  ///
  /// @return empty if the part reads nothing with its vote
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  public static Optional<Found> read(
      ShardId shard, int generation, long slot, TxnPart part, LogTail tail) {
    List<Reading.Page> pages = new ArrayList<>();
    // Start from the horizon: a key may be absent because of a deletion that has been
    // garbage-collected (rule S10).
    Timestamp deletion = tail.horizon();
    ReplyBudget room = new ReplyBudget(bytesMax(part));
    for (Observed read : part.reads()) {
      if (read.isAtVote()) {
        NavigableMap<Key, Version> found = new TreeMap<>();
        room.take(read.range());
        tail.scan(
            read.range(),
            (key, version) -> {
              found.put(key, version);
              room.take(key, version);
              return room.isEnough();
            });
        if (!room.isEnough()) {
          return Optional.of(declined(shard, generation, slot, read.range()));
        }
        for (Version version : found.values()) {
          deletion = version.value().isEmpty() ? Timestamp.max(deletion, version.ts()) : deletion;
        }
        pages.add(
            new Reading.Page(shard, generation, slot, read.range(), rows(found), Optional.empty()));
      }
    }
    return pages.isEmpty() ? Optional.empty() : Optional.of(new Found(pages, deletion));
  }

  /// Returns an empty page that leaves the whole range unread, which makes the coordinator use a
  /// separate read instead.
  public static Found declined(ShardId shard, int generation, long slot, KeyRange range) {
    KeyRange none = KeyRange.of(range.start(), range.start());
    var more = new Reading.Page(shard, generation, slot, none, List.of(), Optional.of(range));
    return new Found(List.of(more), Timestamp.ZERO);
  }

  private static List<Reading.Row> rows(NavigableMap<Key, Version> found) {
    List<Reading.Row> rows = new ArrayList<>();
    found.forEach(
        (key, version) ->
            version
                .value()
                .ifPresent(
                    v -> rows.add(new Reading.Row(key, v, version.ts(), version.lifetime()))));
    return rows;
  }
}
