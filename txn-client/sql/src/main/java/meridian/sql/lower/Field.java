package meridian.sql.lower;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// A column of a query or of an item of a FROM clause.
///
/// @param name the name by which the statement refers to it
/// @param label the name that H2 is to give it; empty to leave that to H2
public record Field(String name, Typed value, String label) {
  public static final String UNNAMED = "?column?";

  public Field(String name, Typed value) {
    this(name, value, name);
  }

  public Type type() {
    return value.type();
  }

  public Field with(Typed other) {
    return new Field(name, other, label.isEmpty() && !other.equals(value) ? name : label);
  }

  public Field named(String other) {
    return new Field(other, value);
  }

  Sql sql() {
    return label.isEmpty()
            || (value.sql() instanceof Sql.Column column && column.name().equals(label))
        ? value.sql()
        : Sql.of("# AS #", value, Token.quoted(label));
  }

  public static List<Typed> values(List<Field> fields) {
    return fields.stream().map(Field::value).toList();
  }

  public static List<String> names(List<Field> fields) {
    return fields.stream().map(Field::name).toList();
  }

  /// Numbers repeated names, which H2 refuses in a table.
  public static List<String> distinctNames(List<String> names) {
    var taken = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
    var distinct = new ArrayList<String>();
    for (String name : names) {
      String free = name;
      while (!taken.add(free)) {
        free += "$" + taken.size();
      }
      distinct.add(free);
    }
    return distinct;
  }
}
