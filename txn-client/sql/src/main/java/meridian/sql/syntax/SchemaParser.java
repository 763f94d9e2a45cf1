package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SchemaStatement.Target;

/// Parses a [SchemaStatement].
record SchemaParser(Tokens in, QueryParser queries) {
  private static final Set<String> VERBS =
      Token.words("CREATE ALTER DROP TRUNCATE COMMENT REFRESH");

  /// The first words of the kinds of objects that only PostgreSQL has.
  private static final Set<String> MISSING =
      Token.words(
          "ACCESS CONVERSION FOREIGN GROUP LARGE OWNED PROCEDURAL TRANSFORM TRUSTED DEFAULT");

  static boolean isNext(Tokens in) {
    return in.peek().isAny(VERBS);
  }

  Statement statement() {
    Optional<Statement> control = new ControlParser(in).statement();
    if (control.isPresent()) {
      return control.get();
    }
    return switch (in.next().key()) {
      case "CREATE" -> new CreateParser(in, queries, this).statement();
      case "ALTER" -> new AlterParser(in, elements(), this).statement();
      case "DROP" -> drop();
      case "TRUNCATE" -> {
        in.take("TABLE");
        yield new SchemaStatement.Truncate(
            in.list(
                () -> {
                  boolean isOnly = in.is("ONLY");
                  return new From.Table(
                      in.offset(), table(), new From.Alias(Optional.empty()), isOnly);
                }),
            in.takeAny("RESTART IDENTITY", "CONTINUE IDENTITY").startsWith("RESTART"),
            cascades());
      }
      case "COMMENT" -> comment();
      default -> {
        in.expect("MATERIALIZED", "VIEW");
        boolean isConcurrent = in.take("CONCURRENTLY");
        yield new SchemaStatement.Refresh(in.qualifiedName(), isConcurrent, hasData());
      }
    };
  }

  ElementParser elements() {
    return new ElementParser(in, queries.expressions());
  }

  /// Reads a table's name. It skips ONLY and `*`.
  List<String> table() {
    List<String> name = FromParser.tableName(in);
    in.take("*");
    return name;
  }

  boolean cascades() {
    return in.takeAny("CASCADE", "RESTRICT").equals("CASCADE");
  }

  boolean hasData() {
    return !in.takeAny("WITH DATA", "WITH NO DATA").contains("NO");
  }

  Kind kind(String verb) {
    UnsupportedFeatures.checkObject(verb, in);
    if (in.peek().isAny(MISSING)) {
      throw SqlError.unsupported(verb + " " + in.peek().key(), UnsupportedFeatures.MANUAL)
          .at(in.offset());
    }
    for (Kind kind : Kind.values()) {
      boolean isPart = kind == Kind.COLUMN || kind == Kind.CONSTRAINT;
      if ((!isPart || verb.startsWith("COMMENT")) && !in.takeAny(kind.words()).isEmpty()) {
        return kind;
      }
    }
    throw in.unexpected();
  }

  Target target(Kind kind) {
    return switch (kind) {
      case SCHEMA, EXTENSION -> new Target(kind, List.of(in.name()));
      case FUNCTION, PROCEDURE, ROUTINE ->
          new Target(kind, in.qualifiedName(), new FunctionParser(in).signature(), List.of());
      case TRIGGER, CONSTRAINT -> {
        List<String> name = List.of(in.name());
        in.expect("ON");
        if (kind == Kind.CONSTRAINT && in.peek(1).isName() && !in.peek(1).is("IS")) {
          in.refuse("DOMAIN", "comment on the domain");
        }
        yield new Target(kind, name, Optional.empty(), in.qualifiedName());
      }
      case COLUMN -> {
        List<String> parts = in.qualifiedName();
        if (parts.size() == 1) {
          throw in.expected("table.column");
        }
        yield new Target(
            kind, List.of(parts.getLast()), Optional.empty(), parts.subList(0, parts.size() - 1));
      }
      case TYPE, DOMAIN -> new Target(kind, new TypeParser(in).element(false).parts());
      default -> new Target(kind, in.qualifiedName());
    };
  }

  private Statement drop() {
    Kind kind = kind("DROP");
    boolean isConcurrent = kind == Kind.INDEX && in.take("CONCURRENTLY");
    boolean ifExists = in.take("IF", "EXISTS");
    return new SchemaStatement.Drop(
        kind == Kind.TRIGGER ? List.of(target(kind)) : in.list(() -> target(kind)),
        isConcurrent,
        ifExists,
        cascades());
  }

  private Statement comment() {
    in.expect("ON");
    Target target = target(kind("COMMENT ON"));
    in.expect("IS");
    return new SchemaStatement.Comment(target, in.take("NULL") ? "" : in.string());
  }
}
