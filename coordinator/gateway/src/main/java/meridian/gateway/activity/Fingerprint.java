package meridian.gateway.activity;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A statement without its values. Constants and parameters become `?`, lists of them `...`, and
/// comments are dropped. It accepts any text, since statements with syntax errors are recorded too.
///
/// @param id a hash of the normalized statement, in hexadecimal
/// @param text that statement; the middle of a long one is omitted

public record Fingerprint(String id, String text) {
  static final Fingerprint NONE = new Fingerprint("", "");
  private static final int SHOWN_CHARS_MAX = 1_000;
  private static final int HASHED_CHARS_MAX = 32_000;

  private static final Pattern COMMAND =
      Pattern.compile("(select|insert|update|delete|merge|with|create|alter|drop|copy|set)\\b");

  /// Keeps only the command of a statement that was not understood. A wrongly quoted value in it
  /// looks like a name.
  Fingerprint redacted() {
    Matcher command = COMMAND.matcher(text);
    return of((command.lookingAt() ? command.group() : "") + " <rejected>");
  }

  public static Fingerprint of(String sql) {
    String text = StatementNormalizer.normalize(sql, HASHED_CHARS_MAX);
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
