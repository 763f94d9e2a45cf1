package meridian.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyTest {
  @Test
  void tuplesAreOrderedPartByPartAndCanBeTakenApart() {
    List<List<Object>> inOrder =
        List.of(
            List.of("order"),
            List.of("order", ""),
            List.of("order", "a", 1L),
            List.of("order", "ab", 0L),
            List.of("order", "é"),
            List.of("order", Long.MIN_VALUE),
            List.of("order", -1L),
            List.of("order", 0L),
            List.of("order", 9L),
            List.of("order", 10L),
            List.of("order", 10L, "line"),
            List.of("order", Long.MAX_VALUE),
            List.of("orders", 1L),
            List.of(3L));
    List<Key> keys = new ArrayList<>();
    inOrder.forEach(parts -> keys.add(Key.tuple(parts.toArray())));
    Collections.shuffle(keys, new java.util.Random(1));
    Collections.sort(keys);

    assertEquals(inOrder, keys.stream().map(Key::toTuple).toList());
    KeyRange orders = KeyRange.prefix(Key.tuple("order"));
    assertEquals(12, keys.stream().filter(orders::contains).count());
    assertEquals(Key.tuple("a", 7L), Key.tuple("a", 7));
  }

  @Test
  void isShownAsWhatItIs() {
    assertEquals("order", Key.utf8("order").toString());
    assertEquals(
        "(\"order\",\"a\\\"b\\\\\\x07\",-42)", Key.tuple("order", "a\"b\\\u0007", -42).toString());
    byte[] notUtf8 = {1, (byte) 0xff, 0};
    assertEquals("0x01ff00", Key.of(notUtf8).toString());
    assertEquals("0x0161", Key.of(new byte[] {1, 'a'}).toString());
  }

  @Test
  void whatIsNoTupleIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> Key.tuple("a", null));
    assertThrows(IllegalArgumentException.class, () -> Key.tuple(1.5));
    for (byte[] other : new byte[][] {{7}, {1, 'a'}, {2, 0, 0}, {1, 0, -1}, {0x30, 1}}) {
      assertThrows(IllegalArgumentException.class, () -> Key.of(other).toTuple());
    }
    assertTrue(Key.EMPTY.toTuple().isEmpty());
    assertEquals("é", Key.utf8("é").toUtf8());
  }

  /// SQL tables have such keys, and hash collisions would slow down caches and lock tables.
  @Test
  void keysOfBinaryNumbersHaveHashesOfTheirOwn() {
    long hashes =
        IntStream.range(0, 100_000)
            .map(i -> Key.wrap(ByteBuffer.allocate(4).putInt(i).array()).hashCode())
            .distinct()
            .count();
    assertTrue(hashes > 99_900, hashes + " hashes");
  }

  /// The JDK would encode each unpaired surrogate as a question mark.
  @Test
  void halvesOfCharactersAreRefusedSinceTheyWouldBeOneKey() {
    assertEquals("a\uD83D\uDE00", Key.utf8("a\uD83D\uDE00").toUtf8());
    for (String half : List.of("\uD800", "a\uDC00", "\uD800b")) {
      assertThrows(IllegalArgumentException.class, () -> Key.utf8(half));
      assertThrows(IllegalArgumentException.class, () -> Key.tuple(half));
      assertThrows(IllegalArgumentException.class, () -> Value.utf8(half));
    }
  }

  @Test
  void everyTypeOfPartIsPrintedAndParsed() {
    Key key = Key.tuple("a\0", -1, new byte[] {0, -1}, true, false, new UUID(1, 2));
    String text = "(\"a\\x00\", -1, 0x00ff, true, false, uuid(\"" + new UUID(1, 2) + "\"))";
    assertEquals(text, key.toString());
    assertEquals(Optional.of(key), TupleParser.parse(text));
    assertThrows(IllegalArgumentException.class, () -> TupleParser.parse("(uuid('1-1-1-1-1'))"));
    for (String plain : List.of("&", "0123456789abcdefg")) {
      assertEquals(plain, Key.utf8(plain).toString());
    }
  }

  @Test
  void releasedTuplesKeepTheirBytes() {
    assertEquals(
        "01610002800000000000002a", HexFormat.of().formatHex(Key.tuple("a", 42).toByteArray()));
  }

  @Test
  void aTupleRangeExcludesLongerStrings() {
    assertTrue(KeyRange.tuple("a").contains(Key.tuple("a")));
    assertTrue(KeyRange.tuple("a").contains(Key.tuple("a", new UUID(-1, -1))));
    assertFalse(KeyRange.tuple("a").contains(Key.tuple("a\0b")));
  }

  @Test
  void rangesAreDescribedAsComparisons() {
    assertEquals("\"!\" <= key < \"i\"", KeyRange.of(Key.utf8("!"), Key.utf8("i")).describe());
    assertEquals("key < (\"i\")", KeyRange.of(Key.EMPTY, Key.tuple("i")).describe());
    assertEquals("0xff <= key", KeyRange.from(Key.of(new byte[] {-1})).describe());
  }

  @Test
  void aKeyArgumentIsATupleOrHexadecimalOrText() {
    assertEquals(Key.tuple("job"), KeyText.parse("(\"job\")"));
    assertEquals(Key.tuple("job", true), KeyText.parse("(\"job\",true)"));
    assertEquals(Key.of(new byte[] {0, -1}), KeyText.parse("0x00ff"));
    assertEquals(Key.utf8("(draft) a"), KeyText.parse("(draft) a"));
    for (String invalid : List.of("(0x1)", "0xg", "a\uFFFD")) {
      assertThrows(IllegalArgumentException.class, () -> KeyText.parse(invalid));
    }
  }

  @Test
  void aFormattedKeyArgumentDenotesTheSameKey() {
    assertEquals("(\"job\",7)", KeyText.format(Key.tuple("job", 7)));
    assertEquals("cart/", KeyText.format(Key.utf8("cart/")));
    for (String text : List.of("", "(\"job\")", "(0x1)", "0x00", "a\nb", "k".repeat(100))) {
      assertEquals(Key.utf8(text), KeyText.parse(KeyText.format(Key.utf8(text))));
    }
  }
}
