package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.storage.StoreUnusable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksummedJsonTest {
  private final JsonObject map = JsonObject.of("changes", 7, "region", "zürich");
  @TempDir private Path data;

  @Test
  void aFlippedBitIsDetected() throws IOException {
    String text = ChecksummedJson.withChecksum(map.encodePrettily());
    assertEquals(map, read(text));
    for (int at = text.indexOf(':'); at < text.length(); at++) {
      char[] damaged = text.toCharArray();
      damaged[at] = (char) (damaged[at] ^ 1);
      assertThrows(StoreUnusable.class, () -> read(new String(damaged)));
    }
  }

  @Test
  void filesAreExchangedWithEarlierReleases() throws IOException {
    assertEquals(map, read(map.encodePrettily()));
    assertEquals(
        7, new JsonObject(ChecksummedJson.withChecksum(map.encode())).getInteger("changes"));
  }

  private JsonObject read(String text) throws IOException {
    Files.writeString(data.resolve("MAP"), text);
    return ChecksummedJson.read(data, "MAP").orElseThrow();
  }
}
