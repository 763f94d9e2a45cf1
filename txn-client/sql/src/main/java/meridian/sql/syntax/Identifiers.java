package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes names as PostgreSQL does.
public final class Identifiers {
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

  /// Splits a name that is given as a text, such as `app."Ids"`. As in PostgreSQL, a part needs
  /// quotes only for dots and upper case.
  public static List<String> parts(String text, Profile profile) {
    var parts = new ArrayList<String>();
    int end = 0;
    for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
      parts.add(
          part.group(1) != null
              ? part.group(1).replace("\"\"", "\"")
              : (profile == Profile.JDBC ? part.group(2) : Lexer.folded(part.group(2))).strip());
    }
    if (parts.isEmpty() || end < text.length()) {
      throw new SqlError("42602", "invalid name " + text);
    }
    return parts;
  }
}
