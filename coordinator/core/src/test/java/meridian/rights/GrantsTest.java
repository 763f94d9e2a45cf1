package meridian.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import org.junit.jupiter.api.Test;

class GrantsTest {
  private static final byte[] LETTERS = {0, 1, (byte) 0xfe, (byte) 0xff};

  private final Random chance = new Random(1);

  private Key key() {
    byte[] bytes = new byte[chance.nextInt(5)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = LETTERS[chance.nextInt(LETTERS.length)];
    }
    return Key.wrap(bytes);
  }

  private Right right() {
    List<Right> all = List.of(Right.values());
    return all.get(chance.nextInt(all.size()));
  }

  @Test
  void revokingATupleDoesNotSilentlyKeepAGrantOnItsText() throws Users.BadChange {
    Key tuple = Key.tuple("job", 7);
    Key text = Key.utf8("(\"job\", 7)");
    Grants grants = Grants.of(List.of(new Grant(Right.WRITE, text)));
    assertThrows(Users.BadChange.class, () -> grants.revoke(List.of(tuple)));
    assertEquals(Grants.of(List.of()), grants.revoke(List.of(text, tuple)));
    assertEquals(grants, grants.with(List.of(new Grant(Right.READ, tuple))).revoke(List.of(tuple)));
  }

  @Test
  void theSearchAgreesWithALookAtEveryGrant() {
    for (int i = 0; i < 10_000; i++) {
      List<Grant> all =
          Stream.generate(() -> new Grant(right(), key())).limit(chance.nextInt(9)).toList();
      Right wanted = right();
      for (KeyRange keys :
          List.of(
              KeyRange.point(key()),
              KeyRange.prefix(key()),
              KeyRange.from(key()),
              KeyRange.of(key(), key()))) {
        List<KeyRange> given =
            all.stream()
                .filter(grant -> grant.right().includes(wanted))
                .map(grant -> KeyRange.prefix(grant.prefix()))
                .toList();
        // A gap begins at the range's start, or at the end of a grant.
        boolean isCovered =
            !given.isEmpty()
                && Stream.concat(
                        Stream.of(keys.start()), given.stream().flatMap(one -> one.end().stream()))
                    .filter(keys::contains)
                    .allMatch(key -> given.stream().anyMatch(one -> one.contains(key)));
        assertEquals(isCovered, Grants.of(all).cover(wanted, keys), () -> all + " " + keys);
      }
    }
  }
}
