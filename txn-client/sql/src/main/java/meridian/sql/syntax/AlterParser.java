package meridian.sql.syntax;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SchemaStatement.Target;

/// Parses ALTER, from after that word.
record AlterParser(Tokens in, ElementParser elements, SchemaParser common) {
  private static final Set<Kind> WITH_COLUMNS =
      EnumSet.of(Kind.TABLE, Kind.VIEW, Kind.MATERIALIZED_VIEW);
  private static final Set<Kind> RELATIONS = EnumSet.range(Kind.TABLE, Kind.SEQUENCE);

  /// The first words of the actions on a table that only PostgreSQL has.
  private static final Set<String> MISSING =
      Token.words("ENABLE DISABLE FORCE NO INHERIT OF NOT SET OPTIONS");

  Statement statement() {
    Kind kind = common.kind("ALTER");
    in.refuse("ALL IN TABLESPACE", "move each table");
    boolean ifExists = RELATIONS.contains(kind) && in.take("IF", "EXISTS");
    boolean isOnly = in.is("ONLY");
    Target target = kind == Kind.TABLE ? new Target(kind, common.table()) : common.target(kind);
    if (in.take("RENAME", "TO")) {
      return new SchemaStatement.Rename(target, ifExists, in.name());
    }
    if ((WITH_COLUMNS.contains(kind) || (kind == Kind.DOMAIN && in.peek(1).is("CONSTRAINT")))
        && in.take("RENAME")) {
      Kind part =
          in.takeAny("COLUMN", "CONSTRAINT").equals("CONSTRAINT") ? Kind.CONSTRAINT : Kind.COLUMN;
      String from = in.name();
      in.expect("TO");
      return new SchemaStatement.RenamePart(target, ifExists, part, from, in.name());
    }
    if (kind != Kind.INDEX
        && kind != Kind.SCHEMA
        && kind != Kind.TRIGGER
        && in.take("SET", "SCHEMA")) {
      return new SchemaStatement.Move(target, ifExists, in.name());
    }
    if ((in.is("OWNER") && in.peek(3).category() == Token.Category.END)
        || (kind != Kind.TABLE
            && RELATIONS.contains(kind)
            && kind != Kind.VIEW
            && in.peek(1).is("("))) {
      return new SchemaStatement.Tune(target, ifExists, tuning());
    }
    if (kind == Kind.INDEX && in.take("ATTACH", "PARTITION")) {
      return new SchemaStatement.AttachIndex(target.name(), in.qualifiedName());
    }
    if (kind == Kind.TABLE && in.take("ATTACH", "PARTITION")) {
      return new SchemaStatement.Attach(
          target.name(), ifExists, in.qualifiedName(), Optional.of(PartitionClause.bound(in)));
    }
    if (kind == Kind.TABLE && in.take("DETACH", "PARTITION")) {
      List<String> partition = in.qualifiedName();
      List.of("CONCURRENTLY", "FINALIZE")
          .forEach(word -> in.refuse(word, "leave it out, since no statement waits for DETACH"));
      return new SchemaStatement.Attach(target.name(), ifExists, partition, Optional.empty());
    }
    if (in.isAtEnd()) {
      throw in.unexpected();
    }
    return switch (kind) {
      case TABLE ->
          new SchemaStatement.AlterTable(target.name(), ifExists, in.list(this::action), isOnly);
      case SEQUENCE -> {
        in.refuse("SET", UnsupportedFeatures.MANUAL);
        yield new SchemaStatement.AlterSequence(
            target.name(), ifExists, new SequenceParser(in).all());
      }
      case TYPE -> label(target.name());
      case DOMAIN -> new SchemaStatement.AlterDomain(target.name(), domainAction());
      case FUNCTION, PROCEDURE, ROUTINE -> {
        if (in.peek().isAny(Token.words("AS LANGUAGE DEPENDS NO"))) {
          throw refusal(kind);
        }
        yield new SchemaStatement.AlterFunction(target, new FunctionParser(in).options());
      }
      default -> throw refusal(kind);
    };
  }

  private SqlError refusal(Kind kind) {
    return SqlError.unsupported(
            "ALTER " + kind.words() + " ... " + in.peek().key(), UnsupportedFeatures.MANUAL)
        .at(in.offset());
  }

  private Statement label(List<String> type) {
    if (in.take("RENAME", "VALUE")) {
      String from = in.string();
      in.expect("TO");
      return new SchemaStatement.RenameLabel(type, from, in.string());
    }
    if (!in.take("ADD", "VALUE")) {
      throw refusal(Kind.TYPE);
    }
    boolean ifNotExists = in.take("IF", "NOT", "EXISTS");
    String label = in.string();
    String side = in.takeAny("BEFORE", "AFTER");
    return new SchemaStatement.AddLabel(
        type,
        label,
        ifNotExists,
        side.equals("BEFORE"),
        side.isEmpty() ? Optional.empty() : Optional.of(in.string()));
  }

  private TableAction domainAction() {
    if (in.peek(1).is("DEFAULT") || in.peek(1).is("NOT")) {
      if (!in.is("SET") && !in.is("DROP")) {
        throw refusal(Kind.DOMAIN);
      }
      return new TableAction.AlterColumn("value", columnChange());
    }
    if (in.take("ADD")) {
      return new TableAction.AddConstraint(elements.constraint());
    }
    if (!in.is("DROP", "CONSTRAINT") && !in.is("VALIDATE")) {
      throw in.unexpected();
    }
    return action();
  }

  private TableAction action() {
    UnsupportedFeatures.checkTableClause(in);
    if (in.is("SET", "TABLESPACE")) {
      throw PlacementParser.alone().at(in.offset());
    }
    if (in.take("SET", "(", "TABLESPACE_COLUMN", "=")) {
      var action = new TableAction.PlaceRows(in.next().value());
      in.expect(")");
      return action;
    }
    String verb =
        in.takeAny(
            "ADD",
            "DROP CONSTRAINT",
            "DROP",
            "ALTER CONSTRAINT",
            "ALTER",
            "VALIDATE CONSTRAINT",
            "ENABLE TRIGGER",
            "DISABLE TRIGGER");
    return switch (verb) {
      case "ADD" -> {
        if (elements.isAtConstraint()) {
          yield new TableAction.AddConstraint(elements.constraint());
        }
        in.take("COLUMN");
        boolean ifNotExists = in.take("IF", "NOT", "EXISTS");
        yield new TableAction.AddColumn(elements.column(in.name()), ifNotExists);
      }
      case "DROP CONSTRAINT" -> {
        boolean ifExists = in.take("IF", "EXISTS");
        yield new TableAction.DropConstraint(in.name(), ifExists, common.cascades());
      }
      case "DROP" -> {
        in.take("COLUMN");
        boolean ifExists = in.take("IF", "EXISTS");
        yield new TableAction.DropColumn(in.name(), ifExists, common.cascades());
      }
      case "ALTER CONSTRAINT" -> {
        var timing = new TableAction.SetTiming(in.name(), ConstraintTiming.parse(in));
        if (in.is("NOT", "VALID") || in.is("NO", "INHERIT")) {
          throw SqlError.unsupported(
                  "NOT VALID or NO INHERIT in ALTER CONSTRAINT", "add the constraint again")
              .at(in.offset());
        }
        yield timing;
      }
      case "ALTER" -> {
        in.take("COLUMN");
        yield new TableAction.AlterColumn(in.name(), columnChange());
      }
      case "VALIDATE CONSTRAINT" -> new TableAction.Validate(in.name());
      case "ENABLE TRIGGER", "DISABLE TRIGGER" -> {
        boolean isAll = in.is("ALL");
        yield new TableAction.EnableTrigger(
            in.takeAny("ALL", "USER").isEmpty() ? Optional.of(in.name()) : Optional.empty(),
            verb.startsWith("ENABLE"),
            isAll);
      }
      default -> new TableAction.Tune(tuning());
    };
  }

  private Tuning tuning() {
    if (in.take("OWNER", "TO")) {
      return new Tuning.Owner(in.role());
    }
    if (in.peek(1).is("(") && (in.is("SET") || in.is("RESET"))) {
      return new Tuning.Parameters(parameters());
    }
    return switch (in.takeAny(
        "CLUSTER ON", "SET LOGGED", "SET UNLOGGED", "SET WITHOUT CLUSTER", "SET WITHOUT OIDS")) {
      case "CLUSTER ON" -> new Tuning.Cluster(in.label());
      case "SET LOGGED" -> new Tuning.Logging(true);
      case "SET UNLOGGED" -> new Tuning.Logging(false);
      case "" -> throw in.peek().isAny(MISSING) ? refusal(Kind.TABLE) : in.unexpected();
      default -> new Tuning.Parameters(List.of());
    };
  }

  /// Reads SET or RESET, and returns the parameters that are set. RESET accepts any name.
  private List<String> parameters() {
    boolean sets = in.expectAny("SET", "RESET").equals("SET");
    List<String> names =
        sets
            ? StorageParameters.names(StorageParameters.parse(in))
            : in.enclosed(() -> in.list(() -> String.join(".", in.dottedLabels())));
    if (names.contains("replicated") || names.contains("tablespace_column")) {
      throw PlacementParser.alone();
    }
    return sets ? names : List.of();
  }

  private TableAction.ColumnChange columnChange() {
    String words =
        in.takeAny(
            "TYPE",
            "SET DATA TYPE",
            "SET DEFAULT",
            "DROP DEFAULT",
            "SET NOT NULL",
            "DROP NOT NULL",
            "ADD",
            "DROP IDENTITY",
            "DROP EXPRESSION",
            "SET STATISTICS",
            "SET STORAGE",
            "SET COMPRESSION");
    return switch (words) {
      case "TYPE", "SET DATA TYPE" ->
          new TableAction.SetType(
              TypeName.parse(in), elements.collation(), in.after("USING", elements::expression));
      case "SET DEFAULT" -> new TableAction.SetDefault(Optional.of(elements.expression()));
      case "DROP DEFAULT" -> new TableAction.SetDefault(Optional.empty());
      case "SET NOT NULL", "DROP NOT NULL" -> new TableAction.SetNotNull(words.startsWith("SET"));
      case "ADD" -> new TableAction.AddIdentity(elements.identity());
      case "DROP IDENTITY" -> new TableAction.DropIdentity(in.take("IF", "EXISTS"));
      case "DROP EXPRESSION" -> new TableAction.DropExpression(in.take("IF", "EXISTS"));
      case "" -> {
        if (!in.peek(1).is("(")) {
          yield identityOptions();
        }
        StorageParameters.requireOwner(parameters(), StorageParameters.COLUMN);
        yield new TableAction.TuneColumn(false);
      }
      case "SET STORAGE" ->
          new TableAction.TuneColumn(
              !choice("storage type", "plain|main|external|extended").equals("plain"));
      case "SET COMPRESSION" ->
          new TableAction.TuneColumn(
              !choice("compression method", "default|pglz|lz4").equals("default"));
      default -> {
        var _ = choice("statistics target", "-1|-?0|\\d+");
        yield new TableAction.TuneColumn(false);
      }
    };
  }

  private String choice(String subject, String valid) {
    String value = in.takeAny("-") + in.next().value().toLowerCase(Locale.ROOT);
    if (!value.matches(valid)) {
      throw new SqlError("22023", "invalid %s \"%s\"".formatted(subject, value));
    }
    return value;
  }

  private TableAction.ColumnChange identityOptions() {
    var options = new SequenceParser(in);
    Optional<Boolean> isAlways = Optional.empty();
    do {
      if (!in.is("RESTART")) {
        in.expect("SET");
      }
      if (in.is("GENERATED")) {
        isAlways = Optional.of(elements.isAlways());
      } else {
        options.option();
      }
    } while (in.is("SET") || in.is("RESTART"));
    return new TableAction.SetIdentity(isAlways, options.options());
  }
}
