package meridian.gateway.activity;

import java.util.HexFormat;
import java.util.Set;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// A statement without its values. Constants and parameters become `?`, lists of them `...`, and
/// comments are dropped.
///
/// @param id a hash of the normalized statement, in hexadecimal
/// @param text that statement; the middle of a long one is omitted

public record Fingerprint(String id, String text) {
  static final Fingerprint NONE = new Fingerprint("", "");

  /// Stands for a statement whose names have not been resolved yet.
  public static final Fingerprint PENDING = new Fingerprint("", "<preparing>");

  private static final int SHOWN_CHARS_MAX = 1_000;
  private static final int HASHED_CHARS_MAX = 32_000;

  private static final Set<String> COMMANDS =
      Token.words("SELECT INSERT UPDATE DELETE MERGE WITH CREATE ALTER DROP COPY SET");

  /// Keeps only the command of a statement that was not understood. A wrongly quoted value in it
  /// looks like a name.
  static Fingerprint rejected(String sql) {
    String verb = Lexer.verbatim(sql).next().key();
    return of((COMMANDS.contains(verb) ? verb : "") + " <rejected>");
  }

  public static Fingerprint of(String sql) {
    return ofNormalized(StatementNormalizer.normalize(sql, HASHED_CHARS_MAX));
  }

  private static Fingerprint ofNormalized(String text) {
    long hash = 0xcbf29ce484222325L; // FNV-1a
    for (int i = 0; i < text.length(); i++) {
      hash = text.charAt(i) == ' ' ? hash : (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    int half = SHOWN_CHARS_MAX / 2;
    return new Fingerprint(
        HexFormat.of().toHexDigits(hash),
        text.length() <= SHOWN_CHARS_MAX
            ? text
            : text.substring(0, half) + " … " + text.substring(text.length() - half));
  }
}
