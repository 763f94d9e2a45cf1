package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.syntax.Identifiers;

/// Prints the stored names of objects, with a schema unless the search path finds them.
///
/// @param path the existing schemas of the search path
/// @param areForDump whether the client has emptied its search path, as `pg_dump` does
record VisibleNames(Catalog catalog, List<String> path, boolean areForDump) {
  static VisibleNames of(SqlSession session, SessionFacts values) throws SQLException {
    // pg_dump asks for qualified names with an empty path, under which statements still find
    // `public`.
    boolean isEmpty =
        values.settings().getOrDefault("search_path", "public").matches("[\" ]*|pg_catalog");
    return new VisibleNames(
        session.catalog(), isEmpty ? List.of() : session.searchPath().existing(), isEmpty);
  }

  String relation(String stored) {
    return shown(stored, catalog::hasRelation);
  }

  String userType(String stored) {
    return shown(stored, name -> catalog.userType(name).isPresent());
  }

  String qualified(String stored) {
    return catalog.qualified(stored).sql();
  }

  String unqualified(String stored) {
    return Identifiers.quotedIfNeeded(catalog.qualified(stored).name());
  }

  private String shown(String stored, Predicate<String> exists) {
    String name = catalog.qualified(stored).name();
    Optional<String> found =
        path.stream()
            .map(schema -> new QualifiedName(schema, name).stored())
            .filter(exists)
            .findFirst();
    return found.filter(stored::equalsIgnoreCase).isPresent()
        ? unqualified(stored)
        : qualified(stored);
  }
}
