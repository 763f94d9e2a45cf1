package meridian.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SqlSpaceTest {
  private static Key key(String hex) {
    return Key.wrap(HexFormat.of().parseHex("73716c" + hex.replace(" ", "")));
  }

  private static KeyRange range(String start, String end) {
    return KeyRange.of(key(start), key(end));
  }

  @Test
  void theKeysOfATableAndItsNotesLoseTheirTablespace() {
    for (String database : List.of("", "13fb 160102")) {
      for (String rest : List.of("1507 1501", "13fd 0237")) {
        assertEquals(
            Optional.of(range(database + rest, database + rest + "ff")),
            SqlSpace.outsideTablespace(
                range(database + "13fa 1503" + rest, database + "13fa 1503" + rest + "ff")));
      }
    }
  }

  @Test
  void noOtherRangeGainsTheRightsOfAShorterOne() {
    for (KeyRange range :
        List.of(
            range("13fa 1503 1507", "13fa 1504 1507"), // two tablespaces
            range("13fa 1503 1507", "13fa 1504"),
            KeyRange.from(key("13fa 1503 1507")),
            range("13fa 1503", "13fa 1503 1507"),
            range("13fa 1503 14", "13fa 1503 14ff"), // no definitions are placed
            range("13fa 1503 13fb 1501", "13fa 1503 13fb 1502"),
            range("13fa 1c03", "13fa 1c04"), // a truncated number
            range("13fb 1c03", "13fb 1c04"),
            range("1507", "1508"),
            range("", "00"))) {
      assertEquals(Optional.empty(), SqlSpace.outsideTablespace(range), range::toString);
    }
  }
}
