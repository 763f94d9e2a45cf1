package meridian.federation.transfer;

import java.util.Optional;
import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.federation.membership.Configuration;
import meridian.federation.validate.ValidatorState;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.CorruptRecord;
import meridian.storage.StateReader;
import meridian.storage.Tables;
import meridian.storage.records.Records;
import meridian.storage.records.Table;

/// Stores the validator's state beside each flush. Records become durable before flushes, so a
/// restart finds the one for whichever flush finished last.
public final class ManifestStore {
  private final ShardId shard;
  private final StateReader reader;
  private final Table bySlot;

  public ManifestStore(Records records, StateReader reader, ShardId shard) {
    this.shard = shard;
    this.reader = reader;
    this.bySlot = records.table(shard, 'T');
  }

  /// Returns nothing if the stored state is incomplete or its tables are damaged.
  public Optional<Manifest> load(Configuration first) {
    try {
      Tables tables = reader.tables(shard).orElse(Tables.empty());
      Optional<ValidatorState> validator =
          tables.slot() == 0
              ? Optional.of(ValidatorState.genesis(first, shard))
              : get(Table.name(tables.slot()));
      return validator.filter(_ -> tables.isWhole()).map(found -> new Manifest(tables, found));
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  public Optional<Configuration> latestConfiguration() {
    return bySlot.last().flatMap(this::get).map(state -> state.head().configuration());
  }

  private Optional<ValidatorState> get(Key name) {
    return bySlot.get(name).map(bytes -> Decoder.decode(bytes, ValidatorState::read));
  }

  /// Prepares for a flush that replaces the state of an earlier slot.
  public void save(Manifest next, long flushedSlot) {
    bySlot.names().stream()
        .filter(name -> Table.number(name) != flushedSlot)
        .forEach(bySlot::delete);
    bySlot.put(next.tables().slot(), Encoder.encode(next.validator()::write));
  }
}
