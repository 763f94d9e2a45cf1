package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.sql.syntax.SchemaAction.ObjectKind;

/// Parses the statements on schemas, extensions, enums and domains, from the object's name on.
record AuxiliaryParser(Tokens in, ExpressionParser expressions, UtilityBuilder out) {
  void statement(String verb, ObjectKind kind) {
    out.withoutH2();
    if (verb.equals("DROP")) {
      List<List<String>> names =
          in.list(
              () ->
                  kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN
                      ? in.qualifiedName()
                      : List.of(kind == ObjectKind.SCHEMA ? droppedSchema() : in.name()));
      boolean cascades = in.takeAny("CASCADE", "RESTRICT").equals("CASCADE");
      for (List<String> name : names) {
        expectDomain(kind, name);
        out.act(
            new SchemaAction.DropAuxiliary(
                kind == ObjectKind.DOMAIN ? ObjectKind.TYPE : kind, name, cascades));
      }
    } else if (verb.equals("ALTER")) {
      List<String> name = in.qualifiedName();
      expectDomain(kind, name);
      if (in.take("OWNER", "TO")) {
        in.label();
      } else if (kind == ObjectKind.TYPE
          || (kind == ObjectKind.DOMAIN && (in.is("RENAME", "TO") || in.is("SET", "SCHEMA")))) {
        out.act(alterEnum(name));
      } else {
        throw SqlError.unsupported(
                "ALTER " + kind + " ... " + in.peek().key(), UnsupportedFeatures.MANUAL)
            .at(in.offset());
      }
    } else {
      out.act(
          switch (kind) {
            case SCHEMA -> createSchema();
            case TYPE -> createEnum();
            case DOMAIN -> createDomain();
            default -> createExtension();
          });
    }
  }

  private SchemaAction createSchema() {
    in.take("AUTHORIZATION");
    String name = schema();
    if (in.take("AUTHORIZATION")) {
      in.label();
    }
    return new SchemaAction.CreateSchema(name);
  }

  private SchemaAction createExtension() {
    String name = in.name().toLowerCase(Locale.ROOT);
    in.take("WITH");
    String schema = in.after("SCHEMA", in::name).orElse("public");
    if (in.take("VERSION")) {
      in.next();
    }
    in.take("CASCADE");
    return new SchemaAction.CreateExtension(name, schema);
  }

  private SchemaAction createEnum() {
    List<String> name = in.qualifiedName();
    if (!in.take("AS", "ENUM")) {
      throw SqlError.unsupported("CREATE TYPE without AS ENUM", "use columns or jsonb")
          .at(in.offset());
    }
    return new SchemaAction.CreateEnum(name, in.enclosedList(in::string));
  }

  private void expectDomain(ObjectKind kind, List<String> name) {
    if (kind == ObjectKind.DOMAIN) {
      out.act(new SchemaAction.Expect(kind, name, true));
    }
  }

  private SchemaAction createDomain() {
    List<String> name = in.qualifiedName();
    in.take("AS");
    int start = in.index();
    TypeName base = TypeName.parse(in);
    String source = in.textSince(start).toLowerCase(Locale.ROOT);
    boolean isNullable = true;
    Optional<Statement.Term> initial = Optional.empty();
    var checks = new ArrayList<SchemaAction.DomainCheck>();
    while (!in.isAtEnd()) {
      Optional<String> constraint = in.after("CONSTRAINT", in::name);
      switch (in.expectAny("CHECK", "DEFAULT", "NOT NULL", "NULL", "COLLATE")) {
        case "CHECK" ->
            checks.add(new SchemaAction.DomainCheck(constraint, in.enclosed(expressions::term)));
        case "DEFAULT" -> initial = Optional.of(expressions.term());
        case "NOT NULL" -> isNullable = false;
        case "COLLATE" -> expressions.collation();
        default -> {}
      }
    }
    return new SchemaAction.CreateDomain(name, base, source, isNullable, initial, checks);
  }

  private SchemaAction alterEnum(List<String> type) {
    return switch (in.expectAny("ADD VALUE", "RENAME VALUE", "RENAME TO", "SET SCHEMA")) {
      case "ADD VALUE" -> {
        out.condition();
        String label = in.string();
        String side = in.takeAny("BEFORE", "AFTER");
        yield new SchemaAction.AddLabel(
            type,
            label,
            side.equals("BEFORE"),
            side.isEmpty() ? Optional.empty() : Optional.of(in.string()));
      }
      case "RENAME VALUE" -> {
        String from = in.string();
        in.expect("TO");
        yield new SchemaAction.RenameLabel(type, from, in.string());
      }
      case "RENAME TO" -> new SchemaAction.RenameType(type, List.of(in.name()));
      default -> new SchemaAction.RenameType(type, List.of(in.name(), type.getLast()));
    };
  }

  /// Reads a schema's name. A gateway's client would not expect `main` to denote `public`.
  private String schema() {
    if (!in.isJdbc() && in.peek().value().equalsIgnoreCase("main")) {
      throw new SqlError(
              "42939", "the schema name main is reserved, as JDBC's name for public: use another")
          .at(in.offset());
    }
    return in.name();
  }

  private String droppedSchema() {
    if (in.isJdbc() && in.peek().value().equalsIgnoreCase("main")) {
      throw new SqlError(
              "0A000",
              "the schema main cannot be dropped: to empty it, use DROP SCHEMA public CASCADE")
          .at(in.offset());
    }
    return schema();
  }
}
