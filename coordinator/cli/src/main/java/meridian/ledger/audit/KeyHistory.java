package meridian.ledger.audit;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// Collects the changes of some keys while an export is verified. They are buffered in a temporary
/// file, since none is authenticated until verification ends, and a key may have millions.
public final class KeyHistory implements AutoCloseable {
  /// One change of a key.
  ///
  /// @param txn the writing transaction; empty for a copied value, or if the transaction began in a
  ///   pruned block
  /// @param users its recorded authors; several if programs of one batch wrote the key
  /// @param value the new value, or the amount of an addition
  public record Change(
      Timestamp ts,
      ShardId shard,
      long height,
      Optional<TxnId> txn,
      List<String> users,
      String kind,
      Optional<Value> value) {
    private static Change read(Decoder in) {
      return new Change(
          in.timestamp(),
          new ShardId(in.i32()),
          in.i64(),
          in.optional(Decoder::txn),
          in.list(Integer.MAX_VALUE, _ -> in.value().toUtf8()),
          in.value().toUtf8(),
          in.optional(Decoder::storedValue));
    }

    private void write(Encoder out) {
      out.timestamp(ts).i32(shard.number()).i64(height).optional(txn, (id, _) -> out.txn(id));
      out.list(users, (user, _) -> out.value(Value.utf8(user)));
      out.value(Value.utf8(kind)).optional(value, (present, _) -> out.value(present));
    }
  }

  /// A key's changes in one shard, during which it did not migrate. Those of other keys may lie
  /// between them.
  private static final class Run {
    final Timestamp start;
    final long offset;
    long count;

    Run(Timestamp start, long offset) {
      this.start = start;
      this.offset = offset;
    }
  }

  private final KeyRange range;
  private final FileChannel spool;
  private final DataOutputStream out;
  private final NavigableMap<Key, List<Run>> runs = new TreeMap<>();
  private final Map<Key, Run> openRuns = new TreeMap<>();
  private final Set<String> users = new LinkedHashSet<>();
  private ShardId shard = ShardId.DIRECTORY;
  private KeyRange owned = KeyRange.NONE;
  private Optional<TxnId> commit = Optional.empty();

  /// The id to show: that of the only program that wrote the next key, or else [#commit].
  private Optional<TxnId> txn = Optional.empty();

  private boolean followsAuthor;

  /// Collects the changes of the given keys, and of all keys in `range`.
  public KeyHistory(Collection<Key> keys, KeyRange range) throws IOException {
    this.range = range;
    keys.forEach(key -> runs.put(key, new ArrayList<>()));
    spool =
        FileChannel.open(
            Files.createTempFile("meridian-history-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(spool)));
  }

  /// Collects the changes in a block. Blocks must arrive ordered by shard and height.
  public void add(ShardId next, long height, List<ChainRecord> records) {
    if (!next.equals(shard)) {
      shard = next;
      begin(Optional.empty());
      openRuns.clear();
      // The ownership record may have been pruned.
      owned = height > 0 ? KeyRange.ALL : KeyRange.NONE;
    }
    for (ChainRecord record : records) {
      add(height, record);
      followsAuthor = record instanceof ChainRecord.Author;
    }
  }

  private void add(long height, ChainRecord record) {
    switch (record) {
      case ChainRecord.Committed committed -> begin(Optional.of(committed.txn()));
      // If the transaction began in a pruned block, some of its authors may be missing.
      case ChainRecord.Author author when commit.isPresent() -> attribute(author);
      case ChainRecord.Owns owns -> {
        owned = owns.range();
        openRuns.keySet().removeIf(key -> !owned.contains(key));
      }
      case ChainRecord.Row row when isWanted(row.key()) && owned.contains(row.key()) ->
          store(
              row.key(),
              new Change(
                  row.ts(), shard, height, Optional.empty(), List.of(), "snapshot", row.value()));
      case ChainRecord.Written(var key, var ts, var value) when isWanted(key) ->
          store(key, change(ts, height, value.isPresent() ? "put" : "delete", value));
      case ChainRecord.Added(var key, var ts, long delta) when isWanted(key) ->
          store(key, change(ts, height, "add", Optional.of(Value.number(delta))));
      case ChainRecord.RangeDeleted(var deleted, var ts) ->
          runs.tailMap(deleted.start()).keySet().stream()
              .takeWhile(deleted::contains)
              .toList()
              .forEach(key -> store(key, change(ts, height, "delete-range", Optional.empty())));
      case ChainRecord.Row _,
          ChainRecord.BaseComplete _,
          ChainRecord.Written _,
          ChainRecord.Added _,
          ChainRecord.Author _,
          ChainRecord.Aborted _,
          ChainRecord.Ran _,
          ChainRecord.Read _,
          ChainRecord.SignersChanged _ -> {}
    }
  }

  private boolean isWanted(Key key) {
    return range.contains(key) || runs.containsKey(key);
  }

  private void begin(Optional<TxnId> next) {
    commit = next;
    txn = next;
    users.clear();
  }

  private void attribute(ChainRecord.Author author) {
    if (!followsAuthor) {
      users.clear();
    }
    users.add(author.user());
    txn = followsAuthor ? commit : Optional.of(author.txn());
  }

  private Change change(Timestamp ts, long height, String kind, Optional<Value> value) {
    return new Change(ts, shard, height, txn, List.copyOf(users), kind, value);
  }

  private void store(Key key, Change change) {
    try {
      Run run = openRuns.get(key);
      if (run == null) {
        out.flush();
        run = new Run(change.ts(), spool.position());
        openRuns.put(key, run);
        runs.computeIfAbsent(key, _ -> new ArrayList<>()).add(run);
      }
      byte[] bytes = Encoder.encode(entry -> change.write(entry.key(key)));
      out.writeInt(bytes.length);
      out.write(bytes);
      run.count++;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// The given keys, and those of the range that have changes, in order.
  List<Key> keys() {
    return List.copyOf(runs.keySet());
  }

  /// Passes on a key's changes in the order in which they were applied.
  public void forEach(Key key, Consumer<Change> consumer) throws IOException {
    out.flush();
    List<Run> ordered = new ArrayList<>(runs.getOrDefault(key, List.of()));
    ordered.sort(Comparator.comparing(run -> run.start));
    for (Run run : ordered) {
      var in =
          new DataInputStream(
              new BufferedInputStream(Channels.newInputStream(spool.position(run.offset))));
      for (long left = run.count; left > 0; ) {
        var entry = new Decoder(in.readNBytes(in.readInt()));
        if (entry.key().equals(key)) {
          consumer.accept(Change.read(entry));
          left--;
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
