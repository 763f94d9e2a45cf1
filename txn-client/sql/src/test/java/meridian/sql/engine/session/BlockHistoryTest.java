package meridian.sql.engine.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BlockHistoryTest {
  @Test
  void aWideAreaRoundTripCountsOnlyForTheNextBlocks() {
    var roundTrips = new AtomicLong();
    var history = new BlockHistory(roundTrips::get);
    history.record(4, 1);
    assertTrue(history.favorsLatest());

    roundTrips.incrementAndGet();
    for (int block = 0; block < 16; block++) {
      assertFalse(history.favorsLatest());
      history.record(4, 1);
    }
    assertTrue(history.favorsLatest());
  }
}
