package meridian.sql.lower;

import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// The identity of a table within a statement. Its alias is unique there, so no name can be
/// captured.
///
/// @param alias empty for the row that a table's own expression reads
public record Source(String alias) {
  /// The end of the alias of a table that FOR UPDATE OF does not name.
  public static final String UNLOCKED = "$unlocked";

  public Source unlocked() {
    return new Source(alias + UNLOCKED);
  }

  public Typed column(String name, Type type) {
    return new Typed(type, new Sql.Column(this, name, type));
  }

  public Field field(String name, Type type) {
    return new Field(name, column(name, type));
  }

  /// The alias, in the place where a FROM clause introduces it.
  public Sql declaration() {
    return new Sql.Declaration(this, " " + Token.quoted(alias));
  }
}
