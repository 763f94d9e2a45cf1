package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Test;

class EndpointTest {
  @Test
  void anAddressShowsNoPassword() {
    Address address =
        Address.parse("meridian://ada:top@secret@eu-1:7400,us-1:7400?ca=a@b.crt", TlsFiles.NONE);
    assertEquals(Optional.of(new Login("ada", "top@secret")), address.login());
    assertEquals("eu-1:7400,us-1:7400", address.toString());
  }

  @Test
  void anErrorShowsNoPassword() {
    for (String password : List.of("top?secret", "secret?top")) {
      String uri = "meridian://ada:" + password + "@eu-1:7400";
      var error =
          assertThrows(IllegalArgumentException.class, () -> Address.parse(uri, TlsFiles.NONE));
      assertTrue(error.toString().contains("%3F for ?"), error::toString);
      assertFalse(error.toString().contains("secret"), error::toString);
    }
  }

  @Test
  void readsSeveralWithAndWithoutTheScheme() {
    List<Endpoint> two = List.of(new Endpoint("eu-1", 7400), new Endpoint("10.0.0.1", 1));
    assertEquals(two, Endpoint.parseAll("meridian://eu-1:7400,10.0.0.1:1"));
    assertEquals(two, Endpoint.parseAll("eu-1:7400, 10.0.0.1:1"));
  }

  @Test
  void readsAndWritesAnIpv6AddressInBrackets() {
    assertEquals(List.of(new Endpoint("::1", 7400)), Endpoint.parseAll("[::1]:7400"));
    assertEquals("[::1]:7400", new Endpoint("::1", 7400).toString());
  }

  @Test
  void saysWhatIsWrongWithWhatItCannotRead() {
    for (String bad :
        List.of("", "host", "host:", ":7400", "h:0", "h:65536", "h:x", "a:1,,b:2", "::1:7")) {
      var error = assertThrows(IllegalArgumentException.class, () -> Endpoint.parseAll(bad), bad);
      assertTrue(String.valueOf(error.getMessage()).contains("HOST:PORT"), error.getMessage());
    }
  }
}
