package meridian.checker.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import meridian.checker.BadHistory;
import org.junit.jupiter.api.Test;

class EncodingTest {
  private static final String TWO_KEYS =
      """
      {:type :invoke, :process 0, :value [[:w "Zoë" 1] [:w "Zoé" 2]]}
      {:type :ok, :process 0, :value [[:w "Zoë" 1] [:w "Zoé" 2]]}
      """;

  private static Recording read(Charset encoding) throws IOException {
    return Recording.of(TWO_KEYS.getBytes(encoding));
  }

  /// Decoding Latin-1 input as UTF-8 would turn both keys into the same one.
  @Test
  void refusesKeysThatAreNotUtf8() throws IOException {
    assertEquals(2, read(StandardCharsets.UTF_8).history().keys());
    var refused = assertThrows(BadHistory.class, () -> read(StandardCharsets.ISO_8859_1));
    assertTrue(String.valueOf(refused.getMessage()).contains("expected UTF-8"));
  }

  @Test
  void unicodeSpacesSeparateTokens() throws IOException {
    for (var space : List.of("\u0085", "\u2003", "\u200b", "\u2028", "\u3000")) {
      var text = TWO_KEYS.replace("\"Zo", space + "\"Zo") + space;
      var keys = Recording.of(text.getBytes(StandardCharsets.UTF_8)).history().keyNames();
      assertEquals(List.of("Zoë", "Zoé"), keys);
    }
  }

  @Test
  void unquotedKeysKeepTheirFirstLetter() throws IOException {
    var edn = TWO_KEYS.replace("\"Zoë\"", "äx").replace("\"Zoé\"", "öx");
    for (var text :
        List.of(edn, "\ufeff" + edn.replace("\n", "\r\n\ufeff\u00a0"), "[a:=1 äx:=1 öx:=2]")) {
      for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
        var keys = Recording.of(text.getBytes(encoding)).history().keyNames();
        assertTrue(keys.containsAll(List.of("äx", "öx")), keys.toString());
      }
    }
  }
}
