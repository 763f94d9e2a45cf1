package meridian.storage.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.Key;
import org.junit.jupiter.api.Test;

class SplitKeyFinderTest {
  private static Key between(String low, String high) {
    return SplitKeyFinder.between(Key.utf8(low), Key.utf8(high));
  }

  @Test
  void textIsCutAfterTheFirstCharacterThatDiffers() {
    assertEquals(Key.utf8("b/gr"), between("b/george@example.com", "b/grace@example.com"));
    assertEquals(Key.utf8("ab"), between("a", "abc"));
    assertEquals(Key.utf8("x/東"), between("x/a", "x/東京"));
  }

  @Test
  void theCutBetweenTuplesIsATuple() {
    assertEquals(
        Key.tuple("user", "gr"),
        SplitKeyFinder.between(Key.tuple("user", "george", 9), Key.tuple("user", "grace", 1)));
    assertEquals(
        Key.tuple("order", 70_001),
        SplitKeyFinder.between(
            Key.tuple("order", 70_000, "x"), Key.tuple("order", 70_001, "secret")));
  }

  @Test
  void anyTwoKeysAreSeparated() {
    Random random = new Random(1);
    List<Object> parts = List.of("", "a", "a\1", "a\1b", "ab", "é", "😀x", -1L, 0L, 255L, 256L);
    TreeSet<Key> keys = new TreeSet<>();
    while (keys.size() < 300) {
      Key tuple =
          Key.tuple(
              Stream.generate(() -> parts.get(random.nextInt(parts.size())))
                  .limit(1 + random.nextInt(3))
                  .toArray());
      byte[] bytes = new byte[random.nextInt(4)];
      random.nextBytes(bytes);
      keys.addAll(List.of(tuple, tuple.next(), Key.wrap(bytes)));
    }
    for (Key high : keys) {
      for (Key low : keys.headSet(high)) {
        Key cut = SplitKeyFinder.between(low, high);
        assertTrue(
            low.compareTo(cut) < 0 && cut.compareTo(high) <= 0 && cut.size() <= high.size(),
            () -> low + " " + cut + " " + high);
      }
    }
  }
}
