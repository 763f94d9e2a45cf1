package meridian.sql.syntax;

import java.util.List;

/// A type as written. The standard's spellings have become the names in `pg_type`.
///
/// @param parts its name, which may be qualified
/// @param modifiers the numbers after its name
public record TypeName(List<String> parts, List<Integer> modifiers, int dimensions) {

  public static TypeName parse(Tokens in) {
    return new TypeParser(in).type();
  }

  public String name() {
    return parts.getLast();
  }
}
