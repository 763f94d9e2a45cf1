package meridian.sql.catalog;

import meridian.sql.syntax.Identifiers;

/// The name of an object within its schema. The catalog has a single namespace, in which an object
/// outside the default schema is named `schema.name`.
public record QualifiedName(String schema, String name) {
  public static final String DEFAULT_SCHEMA = "public";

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
