package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

final class ScanReadAheadTest {
  private static final int PAGE = 4096;
  private static final int PAGES = 1024;
  private final ByteBuffer file = ByteBuffer.allocateDirect(PAGES * PAGE);
  private final BitSet loaded = new BitSet();
  private int requests;
  private ByteBuffer current = file;
  private final ScanReadAhead readAhead =
      new ScanReadAhead(
          (address, bytes) -> {
            long offset = address - MemorySegment.ofBuffer(file).address();
            loaded.set((int) (offset / PAGE), (int) Math.ceilDiv(offset + bytes, PAGE));
            requests++;
          });

  @Test
  void aSequentialScanFindsItsPagesRequested() {
    for (int page = 0; page < PAGES; page++) {
      assertTrue(page < 12 || loaded.get(page), "page " + page);
      scan(page);
    }
    assertTrue(requests < PAGES / 32, requests + " requests");
  }

  @Test
  void scatteredPagesAndShortReadsRequestNothing() {
    for (int page = 0; page < PAGES; page++) {
      scan(page * 37 % PAGES);
    }
    for (int page = 0; page < PAGES; page++) {
      readAhead.reset();
      scan(page);
    }
    assertEquals(0, requests);
  }

  @Test
  void stepsWithinChangedPagesDoNotEndARun() {
    for (int page = 0; page < 50; page++) {
      step(file.slice(page * PAGE, 1000));
      current = file.slice(900 * PAGE + 1000, 1000);
      step(file.slice(900 * PAGE, 1000));
    }
    assertTrue(loaded.get(50));
  }

  @Test
  void overwritesReadAheadButInsertionsIntoAGapDoNot() {
    for (int page = 0; page < 50; page++) {
      readAhead.inserting();
      step(file.slice(page * PAGE, 1000));
    }
    assertEquals(0, requests);
    for (int page = 0; page < 50; page++) {
      readAhead.searching();
      readAhead.inserting();
      step(file.slice(page * PAGE, 1000));
    }
    assertTrue(loaded.get(50));
  }

  @Test
  void onlyALargeContentIsRequestedAtOnce() {
    readAhead.beforeCopy(file, 0, PAGE);
    readAhead.beforeCopy(file, PAGE, 100 * PAGE);
    assertEquals(1, loaded.nextSetBit(0));
    assertEquals(100, loaded.cardinality());
  }

  /// LMDB fills a page from its end.
  private void scan(int page) {
    for (int row = 3; row > 0; row--) {
      step(file.slice(page * PAGE + row * 1000, 1000));
    }
  }

  private void step(ByteBuffer next) {
    readAhead.leaving(current);
    current = next;
    readAhead.advancedTo(next);
  }
}
