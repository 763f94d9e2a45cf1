package meridian.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretFileTest {
  private static String read(String text, Charset encoding) throws IOException {
    return SecretFile.read(new ByteArrayInputStream(text.getBytes(encoding)));
  }

  @Test
  void anEditorsAdditionsAreNotPartOfTheSecret() throws IOException {
    for (String saved : List.of(" Zoë", " Zoë\n", "\uFEFF Zoë\r\n", " Zoë\rsecond line")) {
      assertEquals(" Zoë", read(saved, UTF_8));
    }
  }

  @Test
  void anotherEncodingIsRefused() {
    for (Charset encoding : List.of(UTF_16, UTF_16LE, UTF_16BE)) {
      assertThrows(CharConversionException.class, () -> read("secret\n", encoding));
    }
    assertThrows(CharConversionException.class, () -> read("Zoë\n", ISO_8859_1));
  }
}
