package meridian.sql.engine;

import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.TextType.VARCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;

/// The user's types that every test has, and any tables.
record TestCatalog(Map<String, MemoryTable> tables) implements Catalog {
  /// The same types, for PostgreSQL.
  static final String DEFINITIONS =
      """
      CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');
      CREATE TYPE pair AS (n integer, s varchar(3));
      CREATE DOMAIN positive AS integer CHECK (VALUE > 0);
      CREATE DOMAIN code AS varchar(3) NOT NULL;
      CREATE DOMAIN scores AS integer[];
      """;

  static final EnumType MOOD = new EnumType(20_000, 20_001, "mood", List.of("sad", "ok", "happy"));

  static final RecordType PAIR =
      RecordType.named(
          20_002,
          20_003,
          "pair",
          List.of(new Field("n", INT4), new Field("s", VARCHAR, VARCHAR.modifier(List.of(3)))));

  static final List<Type<?>> TYPES =
      List.of(
          MOOD,
          PAIR,
          new DomainType<>(
              20_004,
              20_005,
              "positive",
              INT4,
              NO_MODIFIER,
              Collation.DEFAULT,
              false,
              List.of(
                  new DomainType.Check(
                      "positive_check", (value, _) -> value instanceof Integer n && n <= 0))),
          new DomainType<>(
              20_006,
              20_007,
              "code",
              VARCHAR,
              VARCHAR.modifier(List.of(3)),
              Collation.DEFAULT,
              true,
              List.of()),
          new DomainType<>(
              20_008,
              20_009,
              "scores",
              INT4.array(),
              NO_MODIFIER,
              Collation.DEFAULT,
              false,
              List.of()));

  static final TestCatalog WITHOUT_TABLES = new TestCatalog(Map.of());

  @Override
  public Optional<Type<?>> type(List<String> name) {
    return Stream.concat(TYPES.stream(), tables.values().stream().map(Table::rowType))
        .<Type<?>>flatMap(type -> Stream.of(type, type.array()))
        .filter(type -> type.name().equals(name.getLast()) && !name.getFirst().equals("pg_temp"))
        .findFirst();
  }

  @Override
  public Optional<Table> table(List<String> name) {
    return Optional.ofNullable(tables.get(name.getLast()));
  }

  @Override
  public List<Overload> functions(List<String> name) {
    return List.of();
  }

  @Override
  public boolean hasSchema(String name) {
    return name.equals("public");
  }
}
