package meridian.sql.syntax;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes names as PostgreSQL does.
public final class Identifiers {
  static final int BYTES_MAX = 63;

  private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*");
  private static final Pattern PART =
      Pattern.compile("\\G\\s*+(?:\"((?:[^\"]|\"\")*+)\"\\s*+|([^\".]++))(?:\\.(?!\\z)|\\z)");
  private static final Set<String> RESERVED =
      Token.words(
          """
      all analyse analyze and any array as asc asymmetric authorization between binary both case cast
      check collate collation column concurrently constraint create cross current_catalog current_date
      current_role current_schema current_time current_timestamp current_user default deferrable desc
      distinct do else end except exists false fetch for foreign freeze from full grant group having
      ilike in initially inner intersect interval into is isnull join lateral leading left like limit
      localtime localtimestamp natural not notnull null offset on only or order outer overlaps placing
      position primary references returning right row select session_user similar some symmetric table
      tablesample then time timestamp to trailing true union unique user using values variadic verbose
      when where window with
      """);

  private Identifiers() {}

  public static String quotedIfNeeded(String name) {
    return PLAIN.matcher(name).matches() && !RESERVED.contains(name) ? name : Token.quoted(name);
  }

  /// Quotes a name exactly when PostgreSQL's `quote_ident` does.
  public static String quoteIdent(String name) {
    return PLAIN.matcher(name).matches() && !Keywords.isRestricted(name)
        ? name
        : Token.quoted(name);
  }

  /// Cuts a name to the 63 bytes of UTF-8 that PostgreSQL keeps.
  public static String truncated(String name) {
    if (name.length() <= BYTES_MAX / 3) {
      return name;
    }
    CharBuffer rest = CharBuffer.wrap(name);
    StandardCharsets.UTF_8.newEncoder().encode(rest, ByteBuffer.allocate(BYTES_MAX), true);
    return name.substring(0, rest.position());
  }

  /// Splits a name that is given as a text, such as `app."Ids"`. As in PostgreSQL, a part needs
  /// quotes only for dots and upper case.
  public static List<String> parts(String text) {
    var parts = new ArrayList<String>();
    int end = 0;
    for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
      parts.add(
          part.group(1) != null
              ? part.group(1).replace("\"\"", "\"")
              : Lexer.folded(part.group(2)).strip());
    }
    if (parts.isEmpty() || end < text.length()) {
      throw new SqlError("42602", "invalid name " + text);
    }
    return parts;
  }
}
