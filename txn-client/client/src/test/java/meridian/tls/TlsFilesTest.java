package meridian.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TlsFilesTest {
  private static final Path HERE = Path.of("");

  @Test
  void aFolderAndANameStandForWhatIsWrittenThere() {
    TlsFiles ana =
        TlsFiles.of(
            Path.of("certs", "ca.crt"), Path.of("certs", "ana.crt"), Path.of("certs", "ana.key"));
    assertEquals(ana, TlsFiles.parse("certs/ana", HERE));
    assertEquals(ana, TlsFiles.parse("ana", Path.of("certs")));
    assertEquals(ana, TlsFiles.parse(ana.toString(), HERE));
    assertEquals(TlsFiles.NONE, TlsFiles.parse("", HERE));
  }

  @Test
  void aUriNamesThemAfterTheAddresses() {
    assertEquals(
        TlsFiles.of(Path.of("a b"), Path.of("c++"), Path.of("d&e")),
        TlsFiles.ofUri("meridian://h:1,i:2?ca=a%20b&cert=c++&key=d%26e"));
    assertEquals(
        new TlsFiles(Optional.of(Path.of("ca.crt")), Optional.empty(), Optional.empty()),
        TlsFiles.ofUri("h:1?ca=ca.crt"));
    assertEquals(TlsFiles.NONE, TlsFiles.ofUri("meridian://h:1"));
  }

  @Test
  void saysWhatIsWrongWithWhatItCannotRead() {
    for (String bad :
        List.of("ca=a,cert=b", "cert=b,key=c", "ca=a,ca=b", "crt=a", "ca=", "ca=a,")) {
      var error =
          assertThrows(IllegalArgumentException.class, () -> TlsFiles.parse(bad, HERE), bad);
      assertTrue(
          error.getMessage().contains("as well") || error.getMessage().contains("expected ca=FILE"),
          error.getMessage());
    }
    assertThrows(IllegalArgumentException.class, () -> TlsFiles.ofUri("h:1?timeout=1"));
  }

  @Test
  void anIdentityIsReadAsItIsWritten() {
    for (Identity identity :
        List.of(
            new Identity.OfNode("shop", "oregon", Optional.of(1L)),
            new Identity.OfNode("shop", "new/york + 1", Optional.empty()),
            new Identity.OfClient("shop", "ana"),
            new Identity.OfAuthority("shop"))) {
      assertEquals(Optional.of(identity), Identity.parse(identity.toString()));
    }
    assertEquals(
        "meridian:shop/node/oregon/1",
        new Identity.OfNode("shop", "oregon", Optional.of(1L)).toString());
    for (String none :
        List.of("meridian:", "meridian:shop", "meridian:shop/node/oregon/x", "spiffe://shop/a")) {
      assertEquals(Optional.empty(), Identity.parse(none), none);
    }
  }
}
