package meridian.federation.node;

import static meridian.federation.node.LinkRouter.LARGE_BYTES;
import static meridian.federation.node.LinkRouter.OVERDUE_MICROS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import meridian.federation.node.LinkRouter.Route;
import org.junit.jupiter.api.Test;

class LinkRouterTest {
  private static final byte[] SMALL = new byte[LARGE_BYTES - 1];

  private final LinkRouter router = new LinkRouter();

  private static byte[] large(int number) {
    return ByteBuffer.allocate(LARGE_BYTES).putInt(number).array();
  }

  @Test
  void aCopyIsDroppedOnlyWhileTheOriginalIsInTransit() {
    assertEquals(Route.MAIN, router.route(large(1), 10));
    assertEquals(Route.MAIN, router.route(large(2), 20));
    assertEquals(Route.DROP, router.route(large(1), 30));
    router.acknowledge(15);
    assertEquals(Route.MAIN, router.route(large(1), 40));
    assertEquals(Route.DROP, router.route(large(2), 40));
  }

  @Test
  void smallEnvelopesOvertakeOnlyAnOverdueOne() {
    assertEquals(Route.MAIN, router.route(large(1), 0));
    assertEquals(Route.MAIN, router.route(SMALL, OVERDUE_MICROS));
    assertEquals(Route.EXPRESS, router.route(SMALL, OVERDUE_MICROS + 1));
    router.acknowledge(0);
    assertEquals(Route.MAIN, router.route(SMALL, OVERDUE_MICROS + 2));
  }

  @Test
  void aPeerThatAcknowledgesNothingCostsBoundedMemory() {
    for (int i = 0; i <= LinkRouter.TRACKED_MAX; i++) {
      assertEquals(Route.MAIN, router.route(large(i), i));
    }
    assertEquals(Route.DROP, router.route(large(1), 2_000));
    assertEquals(Route.MAIN, router.route(large(0), 2_000));
  }
}
