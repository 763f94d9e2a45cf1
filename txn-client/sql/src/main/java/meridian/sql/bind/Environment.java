package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Profile;
import meridian.sql.types.Type;

/// What the binder needs to know of the database that will run a statement.
public interface Environment {
  /// A table or a view.
  ///
  /// @param sql its name for H2
  record Table(String sql, List<Column> columns) {}

  /// A column of a [Table].
  ///
  /// @param isVisible whether `*` selects it
  /// @param isKey whether it is part of the primary key
  record Column(String name, Type type, boolean isVisible, boolean isNullable, boolean isKey) {}

  Profile profile();

  /// Returns H2's text for an expression, with its constants computed.
  String simplified(String expression);

  StoredNames names();

  /// What the functions that describe the session return; empty to leave them to H2.
  Optional<SessionFacts> session();

  /// @param name the parts of a qualified name
  Optional<Table> table(List<String> name);

  /// Returns the columns of a query in H2's dialect. This types the functions that only H2 defines.
  ///
  /// @throws SqlError if H2 refuses the query
  List<Type.Member> describe(String query);

  boolean isAggregate(String function);

  /// Whether the statement runs on a gateway's system catalogs, which have further functions.
  default boolean isSystemCatalog() {
    return false;
  }
}
