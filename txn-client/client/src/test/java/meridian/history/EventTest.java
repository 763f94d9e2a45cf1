package meridian.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import org.junit.jupiter.api.Test;

class EventTest {
  private static final TxnId TXN = new TxnId(Timestamp.ofMillis(5), 7, 3, 1);

  private static String operations(Op... ops) {
    String line =
        new Event(
                2,
                TXN,
                10,
                OptionalLong.empty(),
                Event.Outcome.UNKNOWN,
                Optional.empty(),
                "snapshot",
                List.of(ops))
            .toJson();
    String start =
        """
        {"session":2,"txn":"%s","invoke":10,"complete":null,"outcome":"unknown",\
        "level":"snapshot","ops":\
        """
            .formatted(TXN);
    assertEquals(start, line.substring(0, start.length()));
    return line.substring(start.length(), line.length() - 1);
  }

  @Test
  void everyOperationHasItsDocumentedForm() {
    var absent = new Op.Read("a", Optional.empty());
    assertEquals(
        """
        [["read","a",null],["scan","a","b",[["a",null]]],["delete-range","a",null],\
        ["write","a","x"],["append","l",1],["read","l",[1,"y"]]]\
        """,
        operations(
            absent,
            new Op.Scan(KeyRange.prefix(Key.utf8("a")), List.of(absent)),
            new Op.DeleteRange(new KeyRange(Key.utf8("a"), Optional.empty())),
            new Op.Write("a", Optional.of("x")),
            new Op.Append("l", "1"),
            new Op.ReadList("l", List.of("1", "y"))));
  }

  /// Otherwise the checker would take `07` and `7` for the same value.
  @Test
  void onlyACanonicalIntegerIsANumber() {
    assertEquals(
        """
        [["read","l",[0,-7,"07","-0","+7","1234567890123456789"]]]\
        """,
        operations(
            new Op.ReadList("l", List.of("0", "-7", "07", "-0", "+7", "1234567890123456789"))));
  }

  @Test
  void controlCharactersAndSurrogatesAreEscaped() {
    assertEquals(
        "[[\"write\",\"\\\"\\\\\\n\\u0009\\u001fé\\ud83d\",null]]",
        operations(new Op.Write("\"\\\n\t\u001fé\ud83d", Optional.empty())));
  }
}
