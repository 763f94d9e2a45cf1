package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.syntax.SchemaStatement.Kind;

/// Parses CREATE, from after that word.
record CreateParser(Tokens in, QueryParser queries, SchemaParser common) {
  private static final Set<Kind> MAY_BE_TEMPORARY =
      EnumSet.of(Kind.TABLE, Kind.VIEW, Kind.SEQUENCE);
  private static final Set<Kind> REPLACEABLE =
      EnumSet.of(Kind.VIEW, Kind.FUNCTION, Kind.PROCEDURE, Kind.TRIGGER);

  Statement statement() {
    boolean replaces = in.take("OR", "REPLACE");
    boolean isTemporary = isTemporary(in);
    boolean isUnlogged =
        !isTemporary
            && (in.peek(1).is("TABLE") || in.peek(1).is("SEQUENCE"))
            && in.take("UNLOGGED");
    boolean isUnique = in.peek(1).is("INDEX") && in.take("UNIQUE");
    Kind kind = common.kind("CREATE");
    if ((replaces && !REPLACEABLE.contains(kind))
        || (isTemporary && !MAY_BE_TEMPORARY.contains(kind))) {
      throw in.unexpected();
    }
    int schema = in.is("IF", "NOT", "EXISTS") ? 3 : 0;
    if (isUnlogged
        && in.peek(schema).value().startsWith("pg_temp")
        && in.peek(schema + 1).is(".")) {
      throw new SqlError("42P16", "only temporary relations may be created in temporary schemas")
          .at(in.offset());
    }
    return switch (kind) {
      case TABLE, MATERIALIZED_VIEW -> table(kind, isTemporary, isUnlogged);
      case VIEW -> view(replaces, isTemporary);
      case INDEX -> index(isUnique);
      case SEQUENCE -> {
        boolean ifNotExists = ifNotExists();
        yield new SchemaStatement.CreateSequence(
            name(in, isTemporary), ifNotExists, new SequenceParser(in).all());
      }
      case SCHEMA -> schema();
      case EXTENSION -> extension();
      case TYPE -> type();
      case DOMAIN -> {
        List<String> name = in.qualifiedName();
        in.take("AS");
        yield new SchemaStatement.CreateDomain(name, common.elements().column("value"));
      }
      case FUNCTION, PROCEDURE -> new FunctionParser(in).function(replaces, kind == Kind.PROCEDURE);
      case TRIGGER -> new FunctionParser(in).trigger(replaces, common.elements());
      case COLUMN, CONSTRAINT, ROUTINE -> throw in.unexpected();
    };
  }

  static boolean isTemporary(Tokens in) {
    return !in.takeAny(
            "TEMP", "TEMPORARY", "LOCAL TEMP", "LOCAL TEMPORARY", "GLOBAL TEMP", "GLOBAL TEMPORARY")
        .isEmpty();
  }

  /// Reads the name of a new relation.
  static List<String> name(Tokens in, boolean isTemporary) {
    int at = in.offset();
    List<String> name = in.qualifiedName();
    if (isTemporary && name.size() > 1 && !name.get(name.size() - 2).startsWith("pg_temp")) {
      throw new SqlError("42P16", "cannot create temporary relation in non-temporary schema")
          .at(at);
    }
    return isTemporary && name.size() == 1 ? List.of("pg_temp", name.getFirst()) : name;
  }

  private boolean ifNotExists() {
    return in.take("IF", "NOT", "EXISTS");
  }

  private Statement table(Kind kind, boolean isTemporary, boolean isUnlogged) {
    boolean ifNotExists = ifNotExists();
    List<String> name = name(in, isTemporary);
    in.refuse("OF", "list the columns");
    boolean isPartition = kind == Kind.TABLE && in.take("PARTITION", "OF");
    List<String> parentName = isPartition ? in.qualifiedName() : List.of();
    boolean hasElements =
        isPartition
            || (kind == Kind.TABLE
                && in.is("(")
                && !in.peek(2).is(",")
                && !(in.peek(2).is(")") && !in.peek(1).is(")")));
    var elements =
        new ArrayList<TableElement>(
            !hasElements || !in.is("(")
                ? List.of()
                : isPartition
                    ? in.enclosed(() -> in.list(common.elements()::ofPartition))
                    : in.enclosedList(common.elements()::element));
    Optional<PartitionClause.Parent> parent =
        isPartition
            ? Optional.of(new PartitionClause.Parent(parentName, PartitionClause.bound(in)))
            : Optional.empty();
    Optional<PartitionClause.Key> key =
        hasElements && in.take("PARTITION", "BY")
            ? Optional.of(PartitionClause.key(in, () -> key("btree")))
            : Optional.empty();
    List<String> columns = hasElements ? List.of() : in.names();
    List<PlacementClause> placement = placement(elements, key.isPresent());
    Optional<SchemaStatement.OnCommit> onCommit =
        kind == Kind.TABLE && in.take("ON", "COMMIT")
            ? Optional.of(
                SchemaStatement.OnCommit.valueOf(
                    in.expectAny("PRESERVE ROWS", "DELETE ROWS", "DROP").replace(' ', '_')))
            : Optional.empty();
    in.after("TABLESPACE", in::name)
        .map(PlacementClause.InTablespace::new)
        .ifPresent(placement::add);
    if (hasElements) {
      return new SchemaStatement.CreateTable(
          name, ifNotExists, elements, placement, isUnlogged, onCommit, key, parent);
    }
    in.expect("AS");
    in.refuse("EXECUTE", "write the query");
    return new SchemaStatement.CreateFromQuery(
        kind,
        name,
        ifNotExists,
        columns,
        placement,
        isUnlogged,
        onCommit,
        query(),
        common.hasData());
  }

  /// Reads the clauses between a table's columns and ON COMMIT.
  ///
  /// @param elements receives the primary key that a dump gives as parameters, because its rows
  ///   need that key to find their tablespaces
  private List<PlacementClause> placement(List<TableElement> elements, boolean isPartitioned) {
    if (!in.is("TABLESPACE")) {
      UnsupportedFeatures.checkTableClause(in);
    }
    in.take("USING", "HEAP");
    in.refuse("USING", "leave the access method out");
    var placement = new ArrayList<PlacementClause>();
    var key = new ArrayList<String>();
    if (!in.take("WITHOUT", "OIDS") && in.take("WITH")) {
      List<Map.Entry<String, String>> parameters = StorageParameters.parse(in);
      StorageParameters.requireOwner(
          StorageParameters.names(parameters),
          isPartitioned ? StorageParameters.PARTITIONED : StorageParameters.TABLE);
      parameters.forEach(
          one -> {
            switch (one.getKey()) {
              case "tablespace_column" ->
                  placement.add(new PlacementClause.PlaceRows(one.getValue()));
              case "primary_key", "key_column" -> key.add(one.getValue());
              case "replicated" -> {
                if (PlacementParser.isOn(one.getValue())) {
                  placement.add(new PlacementClause.Replicate());
                }
              }
              default -> {}
            }
          });
    }
    if (key.size() > 1) {
      elements.add(
          new TableElement.Key(
              Optional.of(key.getFirst()),
              true,
              key.subList(1, key.size()),
              TableElement.IndexOptions.NONE));
    }
    return placement;
  }

  private String query() {
    int start = in.index();
    var _ = queries.query();
    return in.textSince(start);
  }

  private Statement view(boolean replaces, boolean isTemporary) {
    List<String> name = name(in, isTemporary);
    List<String> columns = in.names();
    common.elements().ignoredParameters(StorageParameters.VIEW);
    in.expect("AS");
    String query = query();
    if (in.is("WITH")) {
      throw SqlError.unsupported("a view WITH CHECK OPTION", "add a CHECK to its table");
    }
    return new SchemaStatement.CreateView(name, replaces, columns, query);
  }

  private Statement index(boolean isUnique) {
    boolean isConcurrent = in.take("CONCURRENTLY");
    boolean ifNotExists = ifNotExists();
    Optional<String> name = in.is("ON") && !ifNotExists ? Optional.empty() : Optional.of(in.name());
    in.expect("ON");
    boolean isOnly = in.is("ONLY");
    List<String> table = common.table();
    String method = in.after("USING", in::name).orElse("btree");
    List<Statement.Term> keys = in.enclosed(() -> in.list(() -> key(method)));
    ElementParser clauses = common.elements();
    List<String> included = clauses.included();
    boolean areNullsEqual = clauses.areNullsEqual();
    clauses.ignoredParameters(method);
    var options =
        new TableElement.IndexOptions(
            areNullsEqual,
            included,
            in.after("TABLESPACE", in::name),
            ConstraintTiming.NOT_DEFERRABLE);
    return new SchemaStatement.CreateIndex(
        name,
        ifNotExists,
        table,
        isUnique,
        isConcurrent,
        method,
        keys,
        options,
        in.after("WHERE", clauses::expression),
        isOnly);
  }

  /// Only a column and a call need no parentheses.
  private Statement.Term key(String method) {
    int start = in.index();
    boolean isEnclosed = in.is("(");
    Expr value =
        isEnclosed
            ? in.enclosed(queries.expressions()::expression)
            : queries.expressions().operand();
    boolean isCast =
        in.peek(-1).is(")") && value instanceof Expr.Cast && in.peek(start - in.index()).is("CAST");
    if (!isEnclosed
        && !isCast
        && !(value instanceof Expr.Call
            || value instanceof Expr.Special
            || (value instanceof Expr.Name column && column.parts().size() == 1))) {
      throw in.expected("parentheses around the expression");
    }
    String source = in.textSince(start);

    Optional<String> inner = Optional.empty();
    if (value instanceof Expr.Collate collate) {
      // As in PostgreSQL, the clause around a whole key belongs to the index.
      inner = Optional.of(collate.collation());
      value = collate.operand();
      source = source.replaceFirst("(?i)\\s*\\bCOLLATE\\s*[\\w.\"]+(?=[\\s)]*$)", "");
    }
    // Every collation that is accepted has the same order, and an index is read in both directions.
    String collation =
        Stream.of(common.elements().collation(), inner)
            .flatMap(Optional::stream)
            .findFirst()
            .map(name -> "COLLATE " + Identifiers.quoteIdent(name) + " ")
            .orElse("");
    String operatorClass = new IndexParser(in, queries.expressions()).operatorClass();
    if (!method.equals("btree") && in.peek().isAny(Set.of("ASC", "DESC", "NULLS"))) {
      throw SqlError.unsupported("an order in an index of the method " + method, "leave it out")
          .at(in.offset());
    }
    boolean isDescending = in.takeAny("ASC", "DESC").equals("DESC");
    String unusual = isDescending ? "NULLS LAST" : "NULLS FIRST";
    String order =
        (isDescending ? " DESC" : "")
            + (in.takeAny("NULLS FIRST", "NULLS LAST").equals(unusual) ? " " + unusual : "");
    return new Statement.Term(value, source, (collation + (operatorClass + order).strip()).strip());
  }

  private Statement schema() {
    boolean ifNotExists = ifNotExists();
    boolean isNamedAfterOwner = in.take("AUTHORIZATION");
    if (isNamedAfterOwner) {
      List.of("CURRENT_USER", "CURRENT_ROLE", "SESSION_USER")
          .forEach(word -> in.refuse(word, "name the schema"));
    }
    String name = in.name();
    Optional<String> owner =
        isNamedAfterOwner
            ? Optional.of(name)
            : in.after("AUTHORIZATION", in::role).flatMap(role -> role);
    var elements = new ArrayList<SchemaStatement>();
    while (in.take("CREATE")) {
      int at = in.offset();
      if (ifNotExists) {
        throw new SqlError("0A000", "CREATE SCHEMA IF NOT EXISTS cannot include schema elements")
            .at(at);
      }
      if (in.is("SCHEMA") || !(statement() instanceof SchemaStatement element)) {
        throw notAnElement(at);
      }
      List<String> target =
          switch (element) {
            case SchemaStatement.CreateSequence sequence -> sequence.name();
            case SchemaStatement.CreateTable table -> table.name();
            case SchemaStatement.CreateView view -> view.name();
            case SchemaStatement.CreateIndex index -> index.table();
            case SchemaStatement.CreateTrigger trigger -> trigger.table();
            default -> throw notAnElement(at);
          };
      if (target.size() > 1 && !target.get(target.size() - 2).equals(name)) {
        String other = target.get(target.size() - 2);
        throw other.equals("pg_temp")
            ? new SqlError("42P16", "cannot create temporary relation in non-temporary schema")
                .at(at)
            : new SqlError(
                    "42P15",
                    "CREATE specifies a schema (%s) different from the one being created (%s)"
                        .formatted(other, name))
                .at(at);
      }
      elements.add(element);
    }
    in.refuse("GRANT", "create the schema first, and then its objects");
    return new SchemaStatement.CreateSchema(name, ifNotExists, owner, List.copyOf(elements));
  }

  private static SqlError notAnElement(int at) {
    return new SqlError(
            "42601",
            "CREATE SCHEMA can include only sequences, tables, views, indexes and triggers")
        .at(at);
  }

  private Statement extension() {
    boolean ifNotExists = ifNotExists();
    String name = in.name();
    in.take("WITH");
    Optional<String> schema = in.after("SCHEMA", in::name);
    in.after("VERSION", in::next);
    in.take("CASCADE");
    return new SchemaStatement.CreateExtension(name, ifNotExists, schema);
  }

  private Statement type() {
    List<String> name = in.qualifiedName();
    if (in.take("AS", "ENUM")) {
      return new SchemaStatement.CreateEnum(name, in.enclosedList(in::string));
    }
    if (!in.is("AS", "(")) {
      throw SqlError.unsupported(
              "a type other than an enum or a composite type", "use a domain or jsonb")
          .at(in.offset());
    }
    in.expect("AS");
    return new SchemaStatement.CreateComposite(name, in.enclosedList(this::attribute));
  }

  private TableElement.Column attribute() {
    return new TableElement.Column(
        in.name(),
        TypeName.parse(in),
        common.elements().collation(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }
}
