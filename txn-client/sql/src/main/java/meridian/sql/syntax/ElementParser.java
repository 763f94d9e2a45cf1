package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import meridian.sql.syntax.TableElement.Constraint;
import meridian.sql.syntax.TableElement.Copied;

/// Parses columns and constraints.
record ElementParser(Tokens in, ExpressionParser expressions) {
  private static final Set<String> CONSTRAINTS =
      Token.words("PRIMARY UNIQUE CHECK CONSTRAINT FOREIGN");

  /// Meridian's own storage parameters, and those that only tune PostgreSQL.
  private static final Pattern PARAMETERS =
      Pattern.compile(
          "replicated|tablespace_column|primary_key|key_column|fillfactor|parallel_workers|deduplicate_items|fastupdate|pages_per_range|autosummarize|buffering|gin_pending_list_limit|n_distinct(_inherited)?|toast_tuple_target|user_catalog_table|security_(barrier|invoker)|oids|(toast\\.)?(log_autovacuum|autovacuum|vacuum)_\\w+");

  private static final Pattern BOOLEAN_PARAMETER =
      Pattern.compile(
          "security_(barrier|invoker)|(toast[.])?(autovacuum_enabled|vacuum_truncate)|user_catalog_table|deduplicate_items|fastupdate|autosummarize");
  private static final Pattern BOOLEAN =
      Pattern.compile("(?i)t(r(ue?)?)?|f(a(l(se?)?)?)?|y(es?)?|no?|on|off?|[01]");

  TableElement element() {
    return in.take("LIKE") ? like() : isAtConstraint() ? constraint() : column(in.name());
  }

  private TableElement like() {
    List<String> table = in.qualifiedName();
    Set<Copied> included = EnumSet.noneOf(Copied.class);
    while (in.is("INCLUDING") || in.is("EXCLUDING")) {
      boolean includes = in.next().is("INCLUDING");
      List<Copied> named =
          Arrays.stream(Copied.values()).filter(one -> in.is("ALL") || in.is(one.name())).toList();
      if (named.isEmpty()) {
        throw in.unexpected();
      }
      in.next();
      named.forEach(includes ? included::add : included::remove);
    }
    return new TableElement.Like(table, included);
  }

  boolean isAtConstraint() {
    return in.peek().isAny(CONSTRAINTS) || in.is("EXCLUDE", "USING") || in.is("EXCLUDE", "(");
  }

  /// Reads a column from its type on.
  TableElement.Column column(String name) {
    return column(name, TypeName.parse(in));
  }

  /// Reads an element of a new partition. A column has only clauses, so its type here is void.
  TableElement ofPartition() {
    if (isAtConstraint()) {
      return constraint();
    }
    String name = in.name();
    in.take("WITH", "OPTIONS");
    return column(name, TypeName.parse(new Tokens(Lexer.tokens(FunctionTypes.VOID))));
  }

  private TableElement.Column column(String name, TypeName type) {
    in.refuse("COMPRESSION", "leave it out");
    Optional<String> collation = Optional.empty();
    Optional<Boolean> isNotNull = Optional.empty();
    Optional<TableElement.Value> value = Optional.empty();
    var constraints = new ArrayList<Constraint>();
    while (!in.isAtEnd() && !in.is(",") && !in.is(")")) {
      int at = in.offset();
      Optional<String> constraint = in.after("CONSTRAINT", in::name);
      if (constraint.isEmpty() && in.is("COLLATE")) {
        if (collation.isPresent()) {
          throw new SqlError("42601", "multiple COLLATE clauses not allowed").at(at);
        }
        collation = collation();
      } else if (in.is("NULL") || in.is("NOT", "NULL")) {
        Optional<Boolean> next = Optional.of(in.expectAny("NULL", "NOT NULL").equals("NOT NULL"));
        if (isNotNull.isPresent() && !isNotNull.equals(next)) {
          throw new SqlError(
                  "42601", "conflicting NULL/NOT NULL declarations for column \"" + name + '"')
              .at(at);
        }
        isNotNull = next;
      } else if (in.is("DEFAULT") || in.is("GENERATED")) {
        if (value.isPresent()) {
          throw new SqlError(
                  "42601",
                  "more than one default, identity or generation expression for column \""
                      + name
                      + '"')
              .at(at);
        }
        value = Optional.of(value());
      } else {
        constraints.add(constraint(constraint, Optional.of(name)));
      }
    }
    return new TableElement.Column(name, type, collation, isNotNull, value, constraints);
  }

  /// Reads a COLLATE clause, if one comes next, and returns its name.
  Optional<String> collation() {
    return in.after("COLLATE", expressions::collation);
  }

  private TableElement.Value value() {
    if (in.take("DEFAULT")) {
      int start = in.index();
      boolean isEnclosed = in.is("(");
      Expr value = expressions.restricted();
      if (!isEnclosed
          && (value instanceof Expr.In
              || value instanceof Expr.Between
              || value instanceof Expr.Quantified)) {
        throw new SqlError("42601", "this default needs parentheses").at(value.at());
      }
      return new TableElement.Default(in.textSince(start));
    }
    if (in.is("GENERATED", "ALWAYS", "AS", "(")) {
      in.expect("GENERATED", "ALWAYS", "AS");
      String expression = in.enclosed(this::expression);
      in.expect("STORED");
      return new TableElement.Generated(expression);
    }
    return identity();
  }

  TableElement.Identity identity() {
    boolean isAlways = isAlways();
    in.expect("AS", "IDENTITY");
    return new TableElement.Identity(
        isAlways, in.is("(") ? in.enclosed(new SequenceParser(in)::all) : SequenceOptions.NONE);
  }

  boolean isAlways() {
    return in.expectAny("GENERATED ALWAYS", "GENERATED BY DEFAULT").endsWith("ALWAYS");
  }

  String expression() {
    return expressions.term().source();
  }

  Constraint constraint() {
    return constraint(in.after("CONSTRAINT", in::name), Optional.empty());
  }

  private Constraint constraint(Optional<String> name, Optional<String> column) {
    if (column.isEmpty()) {
      in.refuse("EXCLUDE", UnsupportedFeatures.MANUAL);
    }
    String kind =
        in.expectAny(
            "CHECK", "PRIMARY KEY", "UNIQUE", column.isPresent() ? "REFERENCES" : "FOREIGN KEY");
    return switch (kind) {
      case "CHECK" -> {
        String expression = in.enclosed(this::expression);
        in.refuse("NO INHERIT", "leave it out, since only partitions inherit checks");
        if (column.isEmpty()) {
          immediate();
        }
        yield new TableElement.Check(name, expression, column.isEmpty() && in.take("NOT", "VALID"));
      }
      case "REFERENCES" -> references(name, List.of(column.orElseThrow()), false);
      case "FOREIGN KEY" -> {
        List<String> columns = columns();
        in.expect("REFERENCES");
        yield references(name, columns, true);
      }
      default -> key(name, kind.equals("PRIMARY KEY"), column);
    };
  }

  private List<String> columns() {
    return in.enclosed(() -> in.list(in::name));
  }

  private void immediate() {
    int at = in.offset();
    if (ConstraintTiming.parse(in).isDeferrable()) {
      throw SqlError.unsupported("DEFERRABLE here", "use it with a key that lists its columns")
          .at(at);
    }
  }

  private Constraint key(Optional<String> name, boolean isPrimary, Optional<String> column) {
    if (column.isEmpty() && in.take("USING", "INDEX")) {
      var key = new TableElement.KeyOfIndex(name, isPrimary, in.name());
      immediate();
      return key;
    }
    boolean areNullsEqual = !isPrimary && areNullsEqual();
    List<String> columns = column.map(List::of).orElseGet(this::columns);
    List<String> included = column.isEmpty() ? included() : List.of();
    ignoredParameters();
    Optional<String> tablespace =
        in.take("USING", "INDEX", "TABLESPACE") ? Optional.of(in.name()) : Optional.empty();
    return new TableElement.Key(
        name,
        isPrimary,
        columns,
        new TableElement.IndexOptions(
            areNullsEqual, included, tablespace, ConstraintTiming.parse(in)));
  }

  boolean areNullsEqual() {
    return in.takeAny("NULLS DISTINCT", "NULLS NOT DISTINCT").contains("NOT");
  }

  List<String> included() {
    return in.take("INCLUDE") ? columns() : List.of();
  }

  /// Reads any WITH clause whose parameters only tune PostgreSQL's storage.
  void ignoredParameters() {
    if (in.peek(1).is("(") && in.take("WITH")) {
      parameters(_ -> {});
    }
  }

  /// Reads storage parameters in parentheses. One without a value is `true`.
  void parameters(Consumer<Map.Entry<String, String>> action) {
    in.enclosed(() -> in.list(this::parameter)).forEach(action);
  }

  private Map.Entry<String, String> parameter() {
    int at = in.offset();
    String name = String.join(".", in.dottedLabels());
    String value = in.take("=") ? in.takeAny("-") + in.next().value() : "true";
    if (!PARAMETERS.matcher(name).matches() || (name.equals("oids") && !value.equals("false"))) {
      throw SqlError.unsupported("the storage parameter " + name, "leave it out").at(at);
    }
    if (BOOLEAN_PARAMETER.matcher(name).matches() && !BOOLEAN.matcher(value).matches()) {
      throw new SqlError(
              "22023", "invalid value for boolean option \"%s\": %s".formatted(name, value))
          .at(at);
    }
    return Map.entry(name, value);
  }

  private Constraint references(
      Optional<String> name, List<String> columns, boolean mayBeNotValid) {
    List<String> parent = in.qualifiedName();
    List<String> parentColumns = in.names();
    in.refuse("MATCH PARTIAL", UnsupportedFeatures.MANUAL);
    boolean matchesFully = in.takeAny("MATCH SIMPLE", "MATCH FULL").equals("MATCH FULL");
    List<String> cleared = List.of();
    var actions = new HashMap<String, String>();
    while (in.is("ON") && !actions.containsKey(in.peek(1).key())) {
      in.next();
      String event = in.expectAny("DELETE", "UPDATE");
      String action = in.expectAny("NO ACTION", "RESTRICT", "CASCADE", "SET NULL", "SET DEFAULT");
      actions.put(event, action);
      if (action.startsWith("SET") && in.is("(")) {
        if (event.equals("UPDATE")) {
          throw new SqlError(
                  "0A000",
                  "a column list with " + action + " is only supported for ON DELETE actions")
              .at(in.offset());
        }
        cleared = columns();
      }
    }
    boolean isNotValid = mayBeNotValid && in.take("NOT", "VALID");
    ConstraintTiming timing = ConstraintTiming.parse(in);
    return new TableElement.ForeignKey(
        name,
        columns,
        parent,
        parentColumns,
        actions.getOrDefault("DELETE", "NO ACTION"),
        actions.getOrDefault("UPDATE", "NO ACTION"),
        timing,
        isNotValid || (mayBeNotValid && in.take("NOT", "VALID")),
        matchesFully,
        cleared);
  }
}
