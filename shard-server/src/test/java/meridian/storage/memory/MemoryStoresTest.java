package meridian.storage.memory;

import meridian.storage.StateStore;
import meridian.storage.StateStoreContract;
import meridian.storage.lmdb.WireRecordFormat;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class MemoryStoresTest extends StateStoreContract {
  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());

  @Override
  protected StateStore reopen() {
    return disk.openState();
  }
}
