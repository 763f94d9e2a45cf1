package meridian.gateway.pg.catalog;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.bind.Environment;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.Ddl;
import meridian.sql.h2.H2Environment;
import meridian.sql.syntax.Profile;
import meridian.sql.types.Type;
import org.h2.engine.SessionLocal;

/// The tables that a catalog query can read.
final class CatalogEnvironment extends H2Environment {
  /// H2 has an information schema of its own.
  static final String INFORMATION_SCHEMA = "pg_information_schema";

  CatalogEnvironment(SessionLocal reader, SessionFacts facts) {
    super(reader, Profile.GATEWAY, Optional.of(facts));
  }

  @Override
  public Optional<Environment.Table> table(List<String> name) {
    if (name.getLast().equals("pg_settings")) {
      return Optional.of(settings());
    }
    return super.table(
        name.contains("information_schema")
            ? List.of(INFORMATION_SCHEMA, name.getLast())
            : List.of(name.getLast()));
  }

  /// The settings differ by connection, so the shared database cannot store them.
  private Environment.Table settings() {
    String rows =
        new TreeMap<>(session().orElseThrow().settings())
            .entrySet().stream()
                .map(
                    one ->
                        "(" + Ddl.literal(one.getKey()) + ", " + Ddl.literal(one.getValue()) + ")")
                .collect(Collectors.joining(", "));
    return new Environment.Table(
        "(select * from (values " + rows + ") s(name, setting))",
        Stream.of("name", "setting")
            .map(column -> new Environment.Column(column, Type.TEXT, true, true, false))
            .toList());
  }
}
