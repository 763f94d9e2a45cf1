package meridian.gateway.pg.catalog;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.gateway.pg.dialect.WrittenStatement;
import meridian.sql.SqlSession;
import meridian.sql.bind.SessionFacts;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Converts between the OIDs of objects and their names, under a session's search path.
record ObjectNames(CatalogContents contents, SessionFacts session, SqlSession sql) {
  /// A kind of object: its table, the prefix of that table's columns, and the SQLSTATE if it is
  /// missing.
  enum Category {
    RELATION("pg_class", "rel", "42P01"),
    TYPE("pg_type", "typ", "42704"),
    FUNCTION("pg_proc", "pro", "42883"),
    COLLATION("pg_collation", "coll", "42704"),
    OPERATOR("pg_operator", "opr", "42883"),
    OPCLASS("pg_opclass", "opc", "42704"),
    OPFAMILY("pg_opfamily", "opf", "42704"),
    SCHEMA("pg_namespace", "nsp", "3F000"),
    ROLE("pg_roles", "rol", "42704");

    private final String table;
    private final String name;
    private final String namespace;
    private final String missing;

    Category(String table, String prefix, String missing) {
      this.table = table;
      this.name = prefix + "name";
      this.namespace = prefix + "namespace";
      this.missing = missing;
    }

    SQLException notFound(String written) {
      return new SQLException(
          name().toLowerCase(Locale.ROOT) + " \"" + written + "\" does not exist", missing);
    }
  }

  private Rows rows(Category category) {
    return category == Category.ROLE
        ? new Rows(new SessionRows(session).roles())
        : contents.table(category.table);
  }

  Optional<Row> find(Category category, long oid) {
    return rows(category).with("oid", oid).findFirst();
  }

  /// @param name the parts of a name that may be qualified
  Optional<Row> find(Category category, List<String> name) {
    return find(category, name, any -> true);
  }

  private Optional<Row> find(Category category, List<String> name, Predicate<Row> test) {
    List<Row> candidates = rows(category).with(category.name, name.getLast()).filter(test).toList();
    if (category == Category.SCHEMA || category == Category.ROLE) {
      return candidates.stream().findFirst();
    }
    Stream<String> schemas =
        name.size() > 1
            ? Stream.of(name.get(name.size() - 2))
            : Stream.concat(Stream.of("pg_catalog"), contents.names().path().stream());
    return schemas
        .flatMap(
            schema -> candidates.stream().filter(row -> schemaOf(category, row).equals(schema)))
        .findFirst();
  }

  /// Finds an object by a name in SQL's syntax. A function's argument types are ignored.
  Optional<Row> parse(Category category, String text) throws SQLException {
    List<Node> nodes = SqlTree.join(WrittenStatement.parse(text));
    var name = new ArrayList<String>();
    int end = 0;
    do {
      name.add(SqlTree.at(nodes, end).text());
      end += 2;
    } while (SqlTree.has(nodes, end - 1, "."));
    sql.requireLocal(name);
    if (category != Category.TYPE) {
      return end > nodes.size() || category == Category.FUNCTION
          ? find(category, name)
          : Optional.empty();
    }
    boolean mayBeAlias = name.size() == 1 && SqlTree.at(nodes, 0).kind() == Token.Category.WORD;
    Optional<Row> type = find(category, mayBeAlias ? List.of(typeName(nodes)) : name);
    return SqlTree.last(nodes).is("[")
        ? type.flatMap(element -> find(category, element.number("typarray")))
        : type;
  }

  /// PostgreSQL's internal name of a type, such as `int4`; for an array, that of its elements.
  private static String typeName(List<Node> type) {
    String name = SqlTree.at(type, SqlTree.has(type, 1, ".") ? 2 : 0).text();
    return switch (name) {
      case "smallint" -> "int2";
      case "int", "integer" -> "int4";
      case "bigint" -> "int8";
      case "real" -> "float4";
      case "double", "float" -> "float8";
      case "decimal" -> "numeric";
      case "boolean" -> "bool";
      case "char", "character" -> SqlTree.has(type, 1, "varying") ? "varchar" : "bpchar";
      case "time", "timestamp" -> SqlTree.find(type, 0, "with") < type.size() ? name + "tz" : name;
      default -> name;
    };
  }

  /// Reads a name, whose object must exist, or the digits of an OID.
  long oid(Category category, String text) throws SQLException {
    if (text.equals("-")) {
      return 0;
    }
    return isOid(text)
        ? Long.parseLong(text)
        : parse(category, text).orElseThrow(() -> category.notFound(text)).oid();
  }

  static boolean isOid(String text) {
    return text.matches("\\d{1,18}");
  }

  boolean isVisible(Category category, Row object) {
    Predicate<Row> mayHide =
        other ->
            category != Category.FUNCTION
                || other.get("proargtypes").equals(object.get("proargtypes"));
    return find(category, List.of(object.text(category.name)), mayHide)
        .filter(found -> found.oid() == object.oid())
        .isPresent();
  }

  /// Returns a name that is qualified only if necessary, or the OID if there is no such object.
  String shown(Category category, long oid) {
    return find(category, oid)
        .map(
            row ->
                isVisible(category, row)
                    ? Identifiers.quotedIfNeeded(row.text(category.name))
                    : qualified(category, row))
        .orElse(oid == 0 ? "-" : Long.toString(oid));
  }

  String qualified(Category category, Row object) {
    return new QualifiedName(schemaOf(category, object), object.text(category.name)).sql();
  }

  private String schemaOf(Category category, Row object) {
    return find(Category.SCHEMA, object.number(category.namespace)).orElseThrow().text("nspname");
  }
}
