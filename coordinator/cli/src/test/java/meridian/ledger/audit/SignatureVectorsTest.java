package meridian.ledger.audit;

import static meridian.ledger.audit.AuditFixture.node;
import static meridian.ledger.audit.AuditFixture.shows;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import meridian.ledger.format.PublicKey;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule T30: both verifiers give the published verdicts.
class SignatureVectorsTest {
  private static final Path VECTORS = AuditFixture.REFERENCE.resolve("ed25519-vectors.txt");

  @Test
  void meridianGivesThePublishedVerdicts() throws IOException {
    List<String> vectors =
        Files.readAllLines(VECTORS).stream().filter(line -> !line.startsWith("#")).toList();
    assertEquals(24, vectors.size());
    HexFormat hex = HexFormat.of();
    for (String vector : vectors) {
      String[] fields = vector.split(" ", -1);
      var key = new PublicKey(Value.wrap(hex.parseHex(fields[1])));
      assertEquals(
          fields[0].equals("valid"),
          key.hasSigned(hex.parseHex(fields[2]), Value.wrap(hex.parseHex(fields[3]))),
          vector);
    }
  }

  @Test
  @Tag("slow")
  void theIndependentVerifierGivesThePublishedVerdicts() throws Exception {
    shows("24 vectors", node(0, "--vectors", VECTORS));
  }
}
