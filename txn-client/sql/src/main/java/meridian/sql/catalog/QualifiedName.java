package meridian.sql.catalog;

import java.util.List;
import meridian.sql.syntax.Identifiers;

/// The name of an object within its schema. The catalog and H2 have a single namespace, in which an
/// object outside the default schema is named `schema.name`.
public record QualifiedName(String schema, String name) {
  public static final String DEFAULT_SCHEMA = "public";

  /// The name by which a session refers to its temporary schema. The real name adds a number.
  public static final String TEMPORARY = "pg_temp";

  public static boolean isTemporary(String schema) {
    return schema.startsWith(TEMPORARY + "_");
  }

  /// Whether a name, given as its dotted parts, is qualified by [#TEMPORARY].
  public static boolean namesTemporary(List<String> name) {
    return name.size() > 1 && name.get(name.size() - 2).equalsIgnoreCase(TEMPORARY);
  }

  /// The default schema is `public` to PostgreSQL's clients, and `main` to JDBC.
  public static boolean isDefault(String schema) {
    return schema.equalsIgnoreCase(DEFAULT_SCHEMA) || schema.equalsIgnoreCase("main");
  }

  public String stored() {
    return isDefault(schema) ? name : schema + "." + name;
  }

  /// The qualified name in PostgreSQL's syntax.
  public String sql() {
    return Identifiers.quotedIfNeeded(schema) + "." + Identifiers.quotedIfNeeded(name);
  }
}
