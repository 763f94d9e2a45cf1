package meridian.storage.memory;

import meridian.storage.cells.CellRecordStore;
import meridian.storage.records.RecordStore;

/// The simulated disk of a record store. It outlives the stores that are opened on it.
public final class MemoryRecords {
  private final MemoryCells cells;

  public MemoryRecords() {
    this(new MemoryCells());
  }

  private MemoryRecords(MemoryCells cells) {
    this.cells = cells;
  }

  public RecordStore open() {
    return new CellRecordStore(cells.new Handle(true));
  }

  /// An independent disk with the same content.
  public MemoryRecords copy() {
    return new MemoryRecords(cells.copy());
  }

  public void setFull(boolean full) {
    cells.setFull(full);
  }

  public void wipe() {
    cells.wipe();
  }
}
