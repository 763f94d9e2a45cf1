package meridian.sql.syntax;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.sql.syntax.SchemaAction.ObjectKind;

/// Parses the statements on schemas, extensions and enums, from the object's name on.
record AuxiliaryParser(Tokens in, UtilityBuilder out) {
  void statement(String verb, ObjectKind kind) {
    out.withoutH2();
    if (verb.equals("DROP")) {
      List<List<String>> names =
          in.list(
              () ->
                  kind == ObjectKind.TYPE
                      ? in.qualifiedName()
                      : List.of(kind == ObjectKind.SCHEMA ? droppedSchema() : in.name()));
      boolean cascades = in.takeAny("CASCADE", "RESTRICT").equals("CASCADE");
      names.forEach(name -> out.act(new SchemaAction.DropAuxiliary(kind, name, cascades)));
    } else if (verb.equals("ALTER")) {
      List<String> name = in.qualifiedName();
      if (in.take("OWNER", "TO")) {
        in.label();
      } else if (kind == ObjectKind.TYPE) {
        out.act(alterEnum(name));
      } else {
        throw SqlError.unsupported(
                "ALTER " + kind + " ... " + in.peek().key(), UnsupportedFeatures.MANUAL)
            .at(in.offset());
      }
    } else {
      out.act(
          kind == ObjectKind.SCHEMA
              ? createSchema()
              : kind == ObjectKind.TYPE ? createEnum() : createExtension());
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
    return new SchemaAction.CreateEnum(name, in.enclosedList(this::label));
  }

  private SchemaAction alterEnum(List<String> type) {
    return switch (in.expectAny("ADD VALUE", "RENAME VALUE", "RENAME TO", "SET SCHEMA")) {
      case "ADD VALUE" -> {
        out.condition();
        String label = label();
        String side = in.takeAny("BEFORE", "AFTER");
        yield new SchemaAction.AddLabel(
            type,
            label,
            side.equals("BEFORE"),
            side.isEmpty() ? Optional.empty() : Optional.of(label()));
      }
      case "RENAME VALUE" -> {
        String from = label();
        in.expect("TO");
        yield new SchemaAction.RenameLabel(type, from, label());
      }
      case "RENAME TO" -> new SchemaAction.RenameType(type, List.of(in.name()));
      default -> new SchemaAction.RenameType(type, List.of(in.name(), type.getLast()));
    };
  }

  private String label() {
    if (!in.is(Token.Category.STRING)) {
      throw in.expected("a string");
    }
    return in.next().value();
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
