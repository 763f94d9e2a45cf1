package meridian.federation.archive;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.storage.LogWrite;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.RecordStore;

/// A store in which one record can fail its checksum until it is written again.
final class DamageableStore implements RecordStore {
  private final RecordStore store = new MemoryRecordDisk(new WireRecordFormat()).open();
  private final Set<Key> damaged = new TreeSet<>();
  private boolean damagesNextRead;

  void damageNextRead() {
    damagesNextRead = true;
  }

  @Override
  public void commit(List<LogWrite> batch) {
    batch.forEach(write -> damaged.remove(((LogWrite.Put) write).name()));
    store.commit(batch);
  }

  @Override
  public Optional<byte[]> get(Key name) {
    if (damagesNextRead) {
      damagesNextRead = false;
      damaged.add(name);
    }
    if (damaged.contains(name)) {
      throw new StoreUnusable("damaged");
    }
    return store.get(name);
  }

  @Override
  public Optional<Key> ceiling(Key name) {
    return store.ceiling(name);
  }

  @Override
  public Optional<Key> lower(Key name) {
    return store.lower(name);
  }

  @Override
  public void close() {
    store.close();
  }
}
