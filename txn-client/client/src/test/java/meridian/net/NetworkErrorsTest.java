package meridian.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkErrorsTest {
  @Test
  void omitsTheSystemCall() {
    for (String prefix :
        List.of("", "finishConnect(..) failed with error(-111): ", "recvAddress(..) failed: ")) {
      assertEquals(
          "Connection refused",
          NetworkErrors.describe(new IOException(prefix + "Connection refused")));
    }
  }
}
