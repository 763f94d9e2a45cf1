package meridian.federation.transfer;

import java.util.Optional;
import meridian.federation.block.Header;
import meridian.federation.membership.Configuration;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.ShardMetadata;
import meridian.storage.StateReader;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Stores the validator's state for each flush of the shard's state. It is written to the record
/// store, and is durable before the flush is. A restart therefore always finds the [Manifest] of
/// the last completed flush.
public final class ManifestStore {
  /// The stored form of a manifest.
  ///
  /// @param horizonSlot the slot up to which the chain permits garbage collection. The flushed
  ///   metadata may have an earlier one, which protects a checkpoint in use (rule D8)
  private record Saved(ValidatorState validator, long horizonSlot) {
    static Saved read(Decoder in) {
      return new Saved(ValidatorState.read(in), in.u63());
    }

    void write(Encoder out) {
      validator.write(out);
      out.i64(horizonSlot);
    }
  }

  private final ShardId shard;
  private final StateReader reader;
  private final RecordTable bySlot;

  public ManifestStore(BufferedRecords records, StateReader reader, ShardId shard) {
    this.shard = shard;
    this.reader = reader;
    this.bySlot = records.table(shard, 'T');
  }

  /// Loads the manifest of the last flush. Returns empty if the stored state is incomplete.
  public Optional<Manifest> load(Configuration first) {
    ShardMetadata tables = reader.tables(shard).orElse(ShardMetadata.empty());
    Optional<Saved> saved =
        tables.slot() == 0
            ? Optional.of(new Saved(ValidatorState.genesis(first, shard), 0))
                .filter(_ -> !isErased())
            : get(RecordTable.name(tables.slot()));
    return saved
        .filter(_ -> tables.isComplete())
        .map(found -> new Manifest(withHorizonSlot(tables, found.horizonSlot), found.validator));
  }

  public Optional<Configuration> latestConfiguration() {
    return bySlot.last().flatMap(this::get).map(saved -> saved.validator.head().configuration());
  }

  public Optional<Header> latestHeader() {
    return bySlot.last().flatMap(this::get).map(saved -> saved.validator.head().header());
  }

  /// Returns the height of the latest state that was flushed or transferred, even partially, or 0.
  long latestHeight() {
    return latestHeader().map(Header::height).orElse(0L);
  }

  private Optional<Saved> get(Key name) {
    return bySlot.get(name).map(bytes -> Decoder.decode(bytes, Saved::read));
  }

  /// Saves the manifest of a state transfer before the old state is erased. After a restart, the
  /// erased store would be mistaken for that of a new shard. To tell them apart, a second copy of
  /// the manifest is kept under slot 0 until the first flush after the transfer.
  void beginTransfer(Manifest next) {
    save(next, 0);
    put(0, next);
  }

  private boolean isErased() {
    return get(RecordTable.name(0))
        .filter(saved -> saved.validator.head().height() > 0)
        .isPresent();
  }

  /// Saves the manifest of an upcoming flush, and deletes all others except that of `flushedSlot`.
  public void save(Manifest next, long flushedSlot) {
    bySlot.names().stream()
        .filter(name -> RecordTable.number(name) != flushedSlot)
        .forEach(bySlot::delete);
    put(next.tables().slot(), next);
  }

  private void put(long slot, Manifest next) {
    bySlot.put(
        slot, Encoder.encode(new Saved(next.validator(), next.tables().horizonSlot())::write));
  }

  /// Returns a copy of `tables` with another horizon slot. The state store garbage-collects
  /// versions up to that slot.
  public static ShardMetadata withHorizonSlot(ShardMetadata tables, long horizonSlot) {
    return tables.toBuilder().horizonSlot(horizonSlot).build();
  }
}
