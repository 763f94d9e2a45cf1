package meridian.federation.testbed;

import meridian.simulate.kernel.SimDisk;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.RecordStore;

/// The simulated disk of a federated server.
public record FederatedDisk(MemoryRecordDisk records, MemoryDisk state) implements SimDisk.Stores {
  public FederatedDisk() {
    this(new MemoryRecordDisk(new WireRecordFormat()), new MemoryDisk(new WireRecordFormat()));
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
