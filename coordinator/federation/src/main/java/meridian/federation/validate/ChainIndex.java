package meridian.federation.validate;

import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import meridian.federation.entry.TxnFormats;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Maps each cross-shard vote (receipt) and recorded file hash (note) to its block. A receipt is
/// settled once no participant needs it, and each replica then deletes it at its own pace.
/// Validation treats a settled receipt as absent even if it is still stored, so that all replicas
/// reach the same verdict (rule J1).
public final class ChainIndex {
  private static final int NOTE = 1;
  private static final int RECEIPT = 2;
  private static final Key FIRST_RECEIPT = Key.wrap(new byte[] {RECEIPT});
  private static final int ROWS_PER_STEP = 500;
  private static final int NEWEST_MAX = 1_024;

  /// The index entry of a receipt or note.
  ///
  /// @param participants the shards of a receipt's transaction; empty for a note
  public record Row(Key name, long height, List<ShardId> participants) {
    public boolean isSettled(SettlementProgress settlement) {
      return !participants.isEmpty() && settlement.covers(txn(), participants);
    }

    private TxnId txn() {
      var in = new Decoder(name.unsafeBytes());
      in.u8();
      return in.txn();
    }

    public static Row read(Decoder in) {
      return new Row(in.key(), in.u63(), TxnFormats.readShards(in));
    }

    public void write(Encoder out) {
      TxnFormats.writeShards(participants, out.key(name).i64(height));
    }
  }

  private final RecordTable table;

  /// The names of all rows above `newestAbove`. Each vote looks for its own id, which is new and
  /// therefore among the greatest, and this spares it a read of the disk.
  private final NavigableSet<Key> newest = new TreeSet<>();

  private Key newestAbove;
  private Optional<SettlementProgress> lastPass = Optional.empty();
  private Optional<Key> cursor = Optional.empty();

  public ChainIndex(BufferedRecords records, ShardId shard) {
    this.table = records.table(shard, 'I');
    this.newestAbove =
        table.last().filter(name -> name.compareTo(FIRST_RECEIPT) > 0).orElse(FIRST_RECEIPT);
  }

  public static Key receipt(TxnId txn) {
    return Key.wrap(new Encoder().u8(RECEIPT).txn(txn).toBytes());
  }

  public static Key note(Hash hash) {
    return Key.wrap(new Encoder().u8(NOTE).hash(hash).toBytes());
  }

  public Optional<Row> get(Key name) {
    if (name.compareTo(newestAbove) > 0 && !newest.contains(name)) {
      return Optional.empty();
    }
    return table.get(name).map(bytes -> Decoder.decode(bytes, Row::read));
  }

  public Optional<Row> ceiling(Key name) {
    return table.ceiling(name).flatMap(this::get);
  }

  public void put(Row row) {
    table.put(row.name, Encoder.encode(row::write));
    if (row.name.compareTo(newestAbove) > 0 && newest.add(row.name) && newest.size() > NEWEST_MAX) {
      newestAbove = newest.removeFirst();
    }
  }

  /// Deletes one batch of the cross-shard votes that no participant needs any more. A new pass over
  /// the index starts only if `settlement` has changed.
  public void forget(SettlementProgress settlement) {
    if (cursor.isEmpty() && !lastPass.equals(Optional.of(settlement))) {
      lastPass = Optional.of(settlement);
      cursor = Optional.of(FIRST_RECEIPT);
    }
    for (int i = 0; i < ROWS_PER_STEP && cursor.isPresent(); i++) {
      Optional<Row> next =
          ceiling(cursor.get()).filter(row -> !row.txn().begin().isAfter(settlement.watermark()));
      next.filter(row -> row.isSettled(settlement)).ifPresent(row -> table.delete(row.name));
      cursor = next.map(row -> row.name.next());
    }
  }
}
