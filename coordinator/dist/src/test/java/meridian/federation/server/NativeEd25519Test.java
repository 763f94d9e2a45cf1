package meridian.federation.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Rule A6: a verdict does not depend on the library that a server has loaded.
class NativeEd25519Test {
  private final SignatureScheme scheme = NativeEd25519.orPortable();

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void theLibraryLoads() {
    assertInstanceOf(NativeEd25519.class, scheme);
  }

  @Test
  void aServerWorksWithoutTheLibrary() {
    assertEquals(
        SignatureScheme.ED25519,
        NativeEd25519.orPortable(
            () -> {
              throw new UnsatisfiedLinkError();
            }));
    // On another platform the provider loads, but offers no algorithm.
    assertEquals(
        SignatureScheme.ED25519, NativeEd25519.orPortable(() -> Security.getProvider("SUN")));
  }

  @Test
  void itGivesThePublishedVerdicts() throws IOException {
    List<String> vectors =
        new ArrayList<>(Files.readAllLines(Path.of("../../docs/reference/ed25519-vectors.txt")));
    vectors.removeIf(line -> line.startsWith("#"));
    assertEquals(24, vectors.size());
    for (String vector : vectors) {
      List<byte[]> fields =
          Stream.of(vector.split(" ")).skip(1).limit(3).map(HexFormat.of()::parseHex).toList();
      assertEquals(
          vector.startsWith("valid"),
          scheme.verifies(
              new PublicKey(Value.wrap(fields.get(0))), fields.get(1), Value.wrap(fields.get(2))),
          vector);
    }
  }

  @Test
  void itSignsAlikeAndRejectsAlteredSignatures() {
    byte[] secret = Hash.of().bytes();
    Signer signer = scheme.signer(secret);
    for (int i = 0; i < 64; i++) {
      byte[] message = new byte[1 + i];
      Value signature = signer.sign(message);
      assertEquals(SignatureScheme.ED25519.signer(secret).sign(message), signature);
      byte[] altered = signature.unsafeBytes().clone();
      altered[i] ^= (byte) 0x80;
      for (byte[] wrong : List.of(altered, Arrays.copyOf(signature.unsafeBytes(), 2 * i + 1))) {
        assertFalse(scheme.verifies(signer.publicKey(), message, Value.wrap(wrong)));
      }
      assertTrue(scheme.verifies(signer.publicKey(), message, signature));
    }
  }
}
