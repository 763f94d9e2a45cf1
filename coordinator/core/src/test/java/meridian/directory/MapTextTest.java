package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

class MapTextTest {
  @Test
  void releasedRangesBecomeReadable() {
    List<Key> keys =
        List.of(
            Key.EMPTY,
            Key.tuple("job", 7),
            Key.utf8("!"),
            Key.utf8("a b"),
            Key.utf8("é"),
            Key.utf8("z".repeat(70)));
    for (Key start : keys) {
      for (Key end : keys) {
        KeyRange range = start.compareTo(end) < 0 ? KeyRange.of(start, end) : KeyRange.from(start);
        for (String before : List.of("", "keys: ", "s2 has its keys: ")) {
          assertEquals(before + range.describe(), MapText.readable(before + MapText.keys(range)));
        }
      }
    }
    assertEquals(
        "s1 gives s2 its keys: \"m\" <= key", MapText.readable("s1 gives s2 its keys from m"));
    assertEquals("s1 moves from n1", MapText.readable("s1 moves from n1"));
  }
}
