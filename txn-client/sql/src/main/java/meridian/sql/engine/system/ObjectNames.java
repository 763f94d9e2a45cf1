package meridian.sql.engine.system;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects.Kind;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Translates between the names and the oids of the objects in the system tables.
record ObjectNames(Descriptions descriptions) {
  /// The table that lists a kind of object, and the prefix of its columns.
  private record Listing(String table, String prefix) {
    static Listing of(Kind kind) {
      return switch (kind) {
        case RELATION -> new Listing("pg_class", "rel");
        case TYPE -> new Listing("pg_type", "typ");
        case FUNCTION, SIGNATURE -> new Listing("pg_proc", "pro");
        case SCHEMA -> new Listing("pg_namespace", "nsp");
        case ROLE -> new Listing("pg_roles", "rol");
        case COLLATION -> new Listing("pg_collation", "coll");
        case OPERATOR -> new Listing("pg_operator", "opr");
        case OPERATOR_CLASS -> new Listing("pg_opclass", "opc");
      };
    }

    String nameOf(Row row) {
      return row.text(prefix + "name");
    }

    int schemaOf(Row row) {
      return row.number(prefix + "namespace");
    }
  }

  private Contents rows() {
    return descriptions.contents();
  }

  Optional<Integer> find(Kind kind, String text, Context context) {
    Listing listing = Listing.of(kind);
    return switch (kind) {
      case TYPE -> findType(text);
      case SIGNATURE -> findSignature(text);
      case SCHEMA, ROLE -> {
        List<String> name = Identifiers.parts(text);
        if (name.size() != 1) {
          throw SqlState.INVALID_NAME.error("invalid name syntax");
        }
        yield descriptions.rows(listing.table(), context).stream()
            .filter(row -> listing.nameOf(row).equals(name.getFirst()))
            .map(Row::oid)
            .findFirst();
      }
      default -> {
        List<String> name = Identifiers.parts(text);
        List<Row> found = candidates(kind, name);
        if (kind == Kind.FUNCTION && found.size() > 1) {
          throw SqlState.AMBIGUOUS_FUNCTION.error("more than one function named \"%s\"", text);
        }
        if (found.isEmpty()) {
          refuseIfBuiltIn(kind, name);
        }
        yield found.stream().map(Row::oid).findFirst();
      }
    };
  }

  private static void refuseIfBuiltIn(Kind kind, List<String> name) {
    if (kind == Kind.RELATION) {
      SystemCatalog.refuseIfSystem(name);
    } else if (!PostgresCatalog.entries("function", name.getLast()).isEmpty()) {
      throw SqlError.unsupported("the function " + name.getLast(), "see docs/sql/functions.md");
    }
  }

  /// Returns the objects that a name can mean, in the order of the search path.
  private List<Row> candidates(Kind kind, List<String> written) {
    List<String> name = descriptions.catalog().names().local(written);
    Listing listing = Listing.of(kind);
    List<Row> named = rows().with(listing.table(), listing.prefix() + "name", name.getLast());
    return (name.size() == 2 ? name.subList(0, 1) : descriptions.currentSchemas(true))
        .stream()
            .flatMap(schema -> rows().with("pg_namespace", "nspname", schema).stream())
            .flatMap(schema -> named.stream().filter(row -> listing.schemaOf(row) == schema.oid()))
            .toList();
  }

  private Optional<Integer> findType(String text) {
    var in = new Tokens(Lexer.tokens(text));
    Optional<Integer> type = findType(TypeName.parse(in));
    in.expectEnd();
    return type;
  }

  private Optional<Integer> findType(TypeName written) {
    Optional<Row> listed = candidates(Kind.TYPE, written.parts()).stream().findFirst();
    if (listed.isEmpty() && PostgresCatalog.type(written.parts().getLast()).isPresent()) {
      throw SqlError.unsupported(
          "the type " + written.parts().getLast(), "see docs/sql/differences.md");
    }
    return listed
        .map(row -> row.number(written.dimensions() == 0 ? "oid" : "typarray"))
        .filter(oid -> oid != 0);
  }

  private Optional<Integer> findSignature(String text) {
    var in = new Tokens(Lexer.tokens(text));
    List<String> name = in.dottedLabels();
    if (!in.is("(")) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error("expected a left parenthesis");
    }
    List<Integer> types =
        in.enclosedList(() -> TypeName.parse(in)).stream()
            .map(
                type ->
                    findType(type).orElseThrow(() -> Kind.TYPE.undefined(type.parts().getLast())))
            .toList();
    in.expectEnd();
    Optional<Integer> found =
        candidates(Kind.SIGNATURE, name).stream()
            .filter(row -> parameters(row).equals(types))
            .map(Row::oid)
            .findFirst();
    if (found.isEmpty()) {
      refuseIfBuiltIn(Kind.SIGNATURE, name);
    }
    return found;
  }

  private static List<Integer> parameters(Row function) {
    return ((ArrayValue) function.get("proargtypes"))
        .elements().stream().map(Integer.class::cast).toList();
  }

  List<String> parameterTypes(Row function) {
    return parameters(function).stream().map(type -> descriptions.formatType(type, null)).toList();
  }

  Optional<Row> row(Kind kind, int oid) {
    return rows().find(Listing.of(kind).table(), oid);
  }

  Optional<String> name(Kind kind, int oid, Context context) {
    Listing listing = Listing.of(kind);
    return switch (kind) {
      case SCHEMA, ROLE ->
          descriptions.rows(listing.table(), context).stream()
              .filter(row -> row.oid() == oid)
              .map(listing::nameOf)
              .map(Identifiers::quoteIdent)
              .findFirst();
      case TYPE -> row(kind, oid).map(_ -> descriptions.formatType(oid, null));
      case SIGNATURE ->
          row(kind, oid)
              .map(row -> shown(kind, row) + "(" + String.join(",", parameterTypes(row)) + ")");
      default -> row(kind, oid).map(row -> shown(kind, row));
    };
  }

  /// A function is visible by its bare name only if no other has that name.
  boolean isVisible(Kind kind, Row row) {
    List<Row> found = candidates(kind, List.of(Listing.of(kind).nameOf(row)));
    return switch (kind) {
      case FUNCTION -> found.equals(List.of(row));
      case OPERATOR -> found.contains(row);
      case SIGNATURE ->
          found.stream()
              .filter(one -> parameters(one).equals(parameters(row)))
              .findFirst()
              .equals(Optional.of(row));
      default -> found.indexOf(row) == 0;
    };
  }

  String shown(Kind kind, Row row) {
    return isVisible(kind, row)
        ? Identifiers.quoteIdent(Listing.of(kind).nameOf(row))
        : qualified(kind, row);
  }

  String qualified(Kind kind, Row row) {
    Listing listing = Listing.of(kind);
    return Identifiers.quoteIdent(
            rows().only("pg_namespace", "oid", listing.schemaOf(row)).text("nspname"))
        + "."
        + Identifiers.quoteIdent(listing.nameOf(row));
  }
}
