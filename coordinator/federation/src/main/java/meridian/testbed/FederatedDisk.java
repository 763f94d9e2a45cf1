package meridian.testbed;

import meridian.sim.SimDisk;
import meridian.storage.StateStore;
import meridian.storage.lmdb.StoredRecords;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecords;
import meridian.storage.records.RecordStore;

/// The simulated disk of a federated server.
public record FederatedDisk(MemoryRecords records, MemoryDisk state) implements SimDisk.Stores {
  public FederatedDisk() {
    this(new MemoryRecords(), new MemoryDisk(new StoredRecords()));
  }

  @Override
  public RecordStore openLog() {
    return records.open();
  }

  @Override
  public StateStore openState() {
    return state.openState();
  }

  @Override
  public void wipe() {
    records.wipe();
    state.wipe();
  }

  @Override
  public void setFull(boolean full) {
    records.setFull(full);
    state.setFull(full);
  }
}
