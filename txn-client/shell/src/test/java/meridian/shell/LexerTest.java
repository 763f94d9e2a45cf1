package meridian.shell;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import meridian.exit.ExitCode;
import meridian.model.Key;
import org.junit.jupiter.api.Test;

class LexerTest {
  @Test
  void endsCommandsWithLinesAndSemicolons() {
    assertEquals(
        List.of(List.of("put", "a", "1"), List.of("get", "a"), List.of("get", "b")),
        words("put a 1; get a;;\n\n get b ;"));
    assertEquals(List.of(), words(" ; \n"));
  }

  @Test
  void skipsComments() {
    assertEquals(
        List.of(List.of("get", "a--b"), List.of("get", "c#d")),
        words("# first\nget a--b -- the rest; get z\nget c#d # and so on"));
  }

  @Test
  void takesAnythingInQuotes() {
    assertEquals(
        List.of(List.of("put", "a key; -- here", "it's \"so\"")),
        words("put 'a key; -- here' \"it's \\\"so\\\"\""));
    assertEquals(List.of(List.of("put", "two\nlines", "")), words("put 'two\nlines' ''"));
    assertArrayEquals(
        new byte[] {0, (byte) 0xff, '\n', '\t', '\\'},
        Lexer.commands("get \"\\x00\\xFF\\n\\t\\\\\"").getFirst().getLast().bytes());
  }

  @Test
  void takesHexadecimalForBytesUnlessItIsInQuotes() {
    assertArrayEquals(new byte[] {0, (byte) 0xff}, word("0x00ff").bytes());
    assertArrayEquals(new byte[0], word("0x").bytes());
    assertEquals("0x00ff", new String(word("'0x00ff'").bytes(), StandardCharsets.UTF_8));
  }

  @Test
  void saysWhatIsWrong() {
    assertThrows(Lexer.OpenQuote.class, () -> Lexer.commands("put 'a"));
    assertThrows(Lexer.OpenQuote.class, () -> Lexer.commands("put \"a\\"));
    for (String bad : List.of("get 0xabc", "get 0xzz", "get \"\\q\"", "get \"\\x1\"")) {
      var error = assertThrows(ShellError.class, () -> Lexer.commands(bad), bad);
      assertEquals(ExitCode.USAGE, error.exitCode());
      assertTrue(
          String.valueOf(error.getMessage()).matches(".*(want|expect).*"), error.getMessage());
    }
  }

  /// Two different Latin-1 keys would decode to the same key.
  @Test
  void refusesWhatWasNotUtf8() {
    for (byte accented : new byte[] {(byte) 0xeb, (byte) 0xe9}) {
      String key = new String(new byte[] {'Z', 'o', accented}, StandardCharsets.UTF_8);
      for (String line : List.of("get " + key, "get '" + key + "'")) {
        var error = assertThrows(ShellError.class, () -> Lexer.commands(line));
        assertEquals(ExitCode.USAGE, error.exitCode());
        assertTrue(String.valueOf(error.getMessage()).contains("not UTF-8: "), error.getMessage());
      }
      assertEquals(List.of(List.of("get", "a")), words("get a # " + key));
    }
    assertArrayEquals(new byte[] {(byte) 0xeb}, word("'\\xeb'").bytes());
  }

  private static CommandToken word(String text) {
    return Lexer.commands(text).getFirst().getFirst();
  }

  private static List<List<String>> words(String text) {
    return Lexer.commands(text).stream()
        .map(command -> command.stream().map(CommandToken::text).toList())
        .toList();
  }

  @Test
  void aTupleTakesEveryTypeOfPart() {
    Key key = Key.tuple("a\0", new byte[] {0}, true, new UUID(1, 2));
    assertEquals(key, word(key.toString()).key());
  }

  @Test
  void aTupleNeedsNoSpaceAndQuotesMakeItText() {
    assertEquals(Key.tuple(true), word("(true)").key());
    assertEquals(Key.tuple(1), word("(1,)").key());
    assertEquals(Key.tuple((Object) new byte[] {-1}), word("(0xff)").key());
    assertEquals(Key.tuple("a", false), word("(\"a\",false)").key());
    assertEquals(Key.utf8("(true)"), word("'(true)'").key());
    assertThrows(ShellError.class, () -> word("(0x1)"));
  }
}
