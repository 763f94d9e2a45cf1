package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigSectionTest {
  @Test
  void readsEverySpellingOfAYamlBoolean() throws BadConfig {
    var complaints = new ArrayList<String>();
    for (String text : List.of("true", "True", "TRUE", "false", "False", "FALSE")) {
      var section = new ConfigSection(Yaml.parse("on: " + text, "test", Path.of("")), complaints);
      assertEquals(Optional.of(text.equalsIgnoreCase("true")), section.flag("on"));
    }
    assertEquals(List.of(), complaints);
  }

  @Test
  void refusesASizeThatOverflows() {
    assertEquals(8_388_607L << 40, ConfigSection.parseBytes("8388607TiB"));
    for (String size : List.of("8388608TiB", "9999999TiB")) {
      var refusal =
          assertThrows(IllegalArgumentException.class, () -> ConfigSection.parseBytes(size));
      assertEquals("expected a size below 8388608TiB", refusal.getMessage());
    }
  }
}
