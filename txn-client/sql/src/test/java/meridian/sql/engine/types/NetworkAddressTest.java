package meridian.sql.engine.types;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkAddressTest {
  /// The text is what rows and indexes store, so a library must not change it.
  @ParameterizedTest
  @CsvSource({
    "192.000.002.255, 192.0.2.255",
    "2001:0DB8:0:0:0:0:0:1, 2001:db8::1",
    "1:0:0:2:0:0:3:4, 1::2:0:0:3:4",
    "1:0:0:2:0:0:0:3, 1:0:0:2::3",
    "1:0:2:3:4:5:6:0, 1:0:2:3:4:5:6:0",
    "1:0:0:0:0:0:0:0, 1::",
    "0:0:0:0:0:0:0:0, ::",
    "::0.0.1.2, ::102",
    "::c000:201, ::192.0.2.1",
    "::ffff:c000:201, ::ffff:192.0.2.1"
  })
  void anAddressHasPostgresText(String written, String stored) {
    assertEquals(stored, NetworkAddress.parse(written).host());
  }
}
