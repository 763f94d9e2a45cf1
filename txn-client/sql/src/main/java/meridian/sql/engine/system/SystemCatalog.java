package meridian.sql.engine.system;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.OidType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// Adds `pg_catalog` and `information_schema` to the names that a statement can use.
public final class SystemCatalog implements Catalog {
  /// The system views do not depend on any database, so all share them.
  private static final Map<Integer, Query> QUERIES = new ConcurrentHashMap<>();

  private final Catalog user;
  private final Descriptions descriptions;

  /// @param user resolves the names of the user's objects
  /// @param described the definitions that the system tables list
  public SystemCatalog(Catalog user, BoundCatalog described) {
    this(user, new Descriptions(described));
  }

  private SystemCatalog(Catalog user, Descriptions descriptions) {
    this.user = user;
    this.descriptions = descriptions;
  }

  public SystemObjects objects() {
    return descriptions;
  }

  static boolean isSystem(String schema) {
    return schema.equals(SystemRelation.PG_CATALOG)
        || schema.equals(SystemRelation.INFORMATION_SCHEMA);
  }

  /// Refuses the name of a relation that has not been found, if PostgreSQL may have it.
  static void refuseIfSystem(List<String> name) {
    if (name.size() == 1 ? name.getFirst().startsWith("pg_") : isSystem(name.getFirst())) {
      throw SqlError.unsupported(
          "the system relation " + String.join(".", name), "see docs/sql/differences.md");
    }
  }

  private Optional<SystemRelation> relation(List<String> name) {
    if (name.size() == 2) {
      return SystemRelation.find(name.getFirst(), name.getLast());
    }
    if (name.size() > 2) {
      return Optional.empty();
    }
    for (String schema : descriptions.currentSchemas(true)) {
      Optional<SystemRelation> found = SystemRelation.find(schema, name.getFirst());
      if (found.isPresent()
          || descriptions
              .catalog()
              .names()
              .relation(new QualifiedName(schema, name.getFirst()))
              .isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Table> table(List<String> name) {
    Optional<Table> found =
        relation(name)
            .<Table>map(relation -> new SystemTable(relation, descriptions))
            .or(() -> user.table(name));
    if (found.isEmpty()) {
      refuseIfSystem(name);
    }
    return found;
  }

  @Override
  public Optional<View> view(List<String> name) {
    Optional<SystemRelation> found = relation(name);
    return found.isEmpty()
        ? user.view(name)
        : found.filter(one -> one.query().isPresent()).map(this::view);
  }

  private View view(SystemRelation relation) {
    Catalog scope = new ViewScope(descriptions);
    Query query = QUERIES.get(relation.oid());
    if (query == null) {
      query = completed(relation, scope);
      QUERIES.put(relation.oid(), query);
    }
    return new View(relation.schema(), relation.rowType(), query, scope);
  }

  /// Gives a view's query exactly the declared columns. Those that it lacks are NULL.
  private static Query completed(SystemRelation relation, Catalog scope) {
    String text = relation.query().orElseThrow();
    List<String> present =
        new Binder(scope, NeutralContext.INSTANCE, List.of())
            .query(parse(text)).fields().stream().map(Field::name).toList();
    return parse(
        relation.columns().stream()
            .map(
                one ->
                    (present.contains(one.name()) ? Token.quoted(one.name()) : "NULL")
                        + "::"
                        + (one.modifier() == Type.NO_MODIFIER
                            ? Token.quoted(one.type().name())
                            : one.type().sqlName(one.modifier())))
            .collect(Collectors.joining(", ", "SELECT ", " FROM (" + text + ") present")));
  }

  private static Query parse(String text) {
    return ((Statement.Read) StatementParser.parse(text).statement()).query();
  }

  @Override
  public Optional<Integer> tableOid(Type<?> rowType) {
    if (rowType.oid() < 0) {
      return Optional.of(-rowType.oid());
    }
    return Oids.owner(descriptions.catalog().stored(), rowType.oid())
        .filter(owner -> owner instanceof TableDefinition && Oids.ofType(owner) == rowType.oid())
        .map(Oids::of);
  }

  @Override
  public Optional<Overload> partitionOid(Type<?> rowType) {
    BoundCatalog catalog = descriptions.catalog();
    return tableOid(rowType)
        .flatMap(oid -> Oids.owner(catalog.stored(), oid))
        .flatMap(owner -> catalog.stored().table(owner.number()))
        .filter(TableDefinition::isPartitioned)
        .flatMap(table -> catalog.description(table).partitions())
        .map(
            partitions -> {
              Body.General<Integer> body =
                  call ->
                      partitions
                          .route(call.get(0, RecordType.RECORD).values().toArray(), call.context())
                          .map(leaf -> Oids.of(leaf.table().description().definition()))
                          .orElse(null);
              return new Overload(
                  Overload.Kind.FUNCTION,
                  "tableoid",
                  List.of(rowType),
                  OidType.OID,
                  Overload.Volatility.STABLE,
                  true,
                  false,
                  List.of(),
                  List.of(),
                  body);
            });
  }

  @Override
  public int relationOid(Type<?> rowType) {
    return rowType.oid() < 0 ? -rowType.oid() : Oids.ofRelation(rowType.oid());
  }

  @Override
  public Optional<List<FormerColumn>> formerColumns(List<String> name) {
    return user.formerColumns(name);
  }

  @Override
  public Optional<Type<?>> type(List<String> name) {
    return user.type(name);
  }

  @Override
  public List<Overload> functions(List<String> name) {
    return name.size() == 2 && name.getFirst().equals(SystemRelation.INFORMATION_SCHEMA)
        ? InformationFunctions.named(name.getLast())
        : user.functions(name);
  }

  @Override
  public boolean hasSchema(String name) {
    return isSystem(name) || user.hasSchema(name);
  }

  @Override
  public boolean searches(String schema) {
    return user.searches(schema);
  }

  /// What the query of a system view sees: none of the user's objects, whatever the search path.
  private record ViewScope(Descriptions descriptions) implements Catalog {
    private static SystemRelation relation(List<String> name) {
      return SystemRelation.find(
              name.size() == 1 ? SystemRelation.PG_CATALOG : name.getFirst(), name.getLast())
          .orElseThrow();
    }

    @Override
    public Optional<Table> table(List<String> name) {
      return Optional.of(new SystemTable(relation(name), descriptions));
    }

    @Override
    public Optional<View> view(List<String> name) {
      return Optional.of(relation(name))
          .filter(one -> one.query().isPresent())
          .map(new SystemCatalog(this, descriptions)::view);
    }

    @Override
    public List<Overload> functions(List<String> name) {
      return InformationFunctions.named(name.getLast());
    }

    @Override
    public Optional<Type<?>> type(List<String> name) {
      return Optional.empty();
    }

    @Override
    public boolean hasSchema(String name) {
      return isSystem(name);
    }
  }

  /// Whether `pg_catalog` has a table or a view.
  public static boolean isSystemRelation(String name) {
    return SystemRelation.find(SystemRelation.PG_CATALOG, name).isPresent();
  }

  /// Whether a name has the form of those of the indexes that PostgreSQL has on its catalogs.
  public static boolean isSystemIndex(String name) {
    return name.startsWith("pg_")
        && name.endsWith("_index")
        && SystemRelation.all().stream().anyMatch(one -> name.startsWith(one.name() + "_"));
  }
}
