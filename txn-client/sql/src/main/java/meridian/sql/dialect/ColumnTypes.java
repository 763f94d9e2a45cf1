package meridian.sql.dialect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.dialect.Term.SqlType;

/// The types of the columns that a statement names. Names are not resolved: a type is known only if
/// all tables in the statement agree on it, and the statement defines no such name itself.
final class ColumnTypes {
  private static final Set<String> TIMES = Set.of("TIME", "CURRENT_TIME", "LOCALTIME");
  private static final Set<String> SET_OPERATORS = Set.of("UNION", "EXCEPT", "INTERSECT");

  final Work work;

  private final boolean definesTable;
  private final boolean hasReturning;
  private final List<Node> statement;
  private final Function<String, List<Dialect.Column>> columnsOf;
  private final Map<String, SqlType> types = new HashMap<>();

  /// The same without the aliases in select lists.
  private final Map<String, SqlType> declared = new HashMap<>();

  private final Set<String> seen = new HashSet<>();

  /// The values of the aliases that other levels can read, by their keys.
  private final Map<String, List<List<Node>>> aliases = new LinkedHashMap<>();

  /// The columns whose text in H2 is not PostgreSQL's.
  private final Set<String> floats = new HashSet<>();

  /// The columns whose type is known to be a text.
  private final Set<String> texts = new HashSet<>();

  /// The names that stand for anything other than a text column somewhere in the statement.
  private final Set<String> others = new HashSet<>();

  private final Set<String> unlimited = new HashSet<>();
  private final Set<String> limited = new HashSet<>();
  private final Map<String, Boolean> fractional = new HashMap<>();
  private final Set<String> dates = new HashSet<>();

  private boolean mentionsTime;
  private boolean mentionsZone;

  ColumnTypes(List<Node> statement, Function<String, List<Dialect.Column>> columnsOf, Work work) {
    this.work = work;
    this.definesTable = Clauses.definesColumns(statement);
    this.hasReturning = Node.find(statement, 0, "RETURNING") < statement.size();
    this.statement = statement;
    this.columnsOf = columnsOf;
  }

  /// Whether a value of unknown type could be a time of day.
  boolean mentionsTime() {
    collectOnce();
    return mentionsTime;
  }

  /// Whether a value of unknown type could have a time zone. The definition of a table reads no
  /// subquery or view that could hide one.
  boolean mentionsZone() {
    collectOnce();
    return mentionsZone && !definesTable;
  }

  boolean hasReturning() {
    return hasReturning;
  }

  /// @param key of the column's name
  SqlType of(String key) {
    collectOnce();
    return types.getOrDefault(key, SqlType.UNKNOWN);
  }

  /// Whether the statement defines a table, where only H2's functions may be called.
  boolean definesTable() {
    return definesTable;
  }

  /// Whether a value is a column whose name stands for a text in any of its definitions.
  boolean mayBeText(List<Node> value) {
    collectOnce();
    return columnKey(value).filter(texts::contains).isPresent();
  }

  /// Whether a value is a text column, and its name has no other meaning in the statement.
  boolean isText(List<Node> value) {
    return mayBeText(value) && columnKey(value).filter(others::contains).isEmpty();
  }

  private static Optional<String> columnKey(List<Node> value) {
    if (value.size() == 1 && value.getFirst().is("(")) {
      return columnKey(value.getFirst().children());
    }
    return Operators.isColumn(value) ? Optional.of(value.getLast().key()) : Optional.empty();
  }

  /// Whether a value reads a column with a floating point, or a NUMERIC without a precision.
  boolean readsFloat(List<Node> value) {
    collectOnce();
    return !floats.isEmpty() && Node.any(value, this::isFloat);
  }

  private boolean isFloat(Node node) {
    work.spend(1);
    return node.isName() && floats.contains(node.key());
  }

  /// Whether a name stands for a date in any of its definitions.
  boolean mayBeDate(Node name) {
    return valuesOf(name).stream()
            .anyMatch(value -> Terms.whole(value, this).type() == SqlType.DATE)
        || dates.contains(name.key());
  }

  /// Whether a name is that of a NUMERIC column without a precision, and of no column of another
  /// type.
  boolean isUnlimited(Node name) {
    collectOnce();
    return name.isName()
        && unlimited.contains(name.key())
        && !limited.contains(name.key())
        && valuesOf(name).stream()
            .allMatch(
                value -> Operators.isColumn(value) && value.getLast().key().equals(name.key()));
  }

  /// Whether a name stands only for columns that are integers to H2, but not to PostgreSQL.
  boolean hasFraction(Node name) {
    collectOnce();
    return name.isName() && fractional.getOrDefault(name.key(), false) && valuesOf(name).isEmpty();
  }

  boolean isDeclared(Node name) {
    collectOnce();
    return declared.containsKey(name.key());
  }

  /// The expressions that a name is an alias of.
  List<List<Node>> valuesOf(Node name) {
    collectOnce();
    return aliases.getOrDefault(name.key(), List.of());
  }

  private void collectOnce() {
    if (seen.isEmpty()) {
      collect(statement, false);
      if (!Node.any(statement, node -> node.isAny(SET_OPERATORS))) {
        aliases.forEach(this::inferAlias);
      }
    }
  }

  /// Gives an alias the type of its only definition, for the types that H2 mishandles.
  private void inferAlias(String key, List<List<Node>> values) {
    SqlType type =
        values.size() == 1 ? Terms.whole(values.getFirst(), this).type() : SqlType.UNKNOWN;
    if (Set.of(SqlType.PADDED, SqlType.JSON, SqlType.DATE).contains(type)
        && declared.getOrDefault(key, type) == type) {
      types.put(key, type);
    }
  }

  /// @param isInner whether an alias on this level can be read as a column on another
  private void collect(List<Node> level, boolean isInner) {
    for (Select select : isInner ? Select.allOf(level) : List.<Select>of()) {
      for (List<Node> item : select.items()) {
        List<Node> value = Groupings.valueOf(item);
        if (value.size() < item.size()) {
          aliases.computeIfAbsent(item.getLast().key(), any -> new ArrayList<>()).add(value);
        }
      }
    }
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      mentionsTime |= node.isAny(TIMES) && !Node.at(level, i + 1).is("ZONE");
      mentionsZone |= node.is("TIMESTAMPTZ") || node.is("ZONE");
      if (node.isName() && seen.add(node.key())) {
        for (Dialect.Column column : columnsOf.apply(node.value())) {
          mentionsTime |= column.type().matches("TIME\\b.*");
          mentionsZone |= column.type().isEmpty() || column.type().contains("WITH TIME ZONE");
          String key = column.name().toUpperCase(Locale.ROOT);
          for (Map<String, SqlType> map : List.of(types, declared)) {
            map.merge(
                key,
                SqlType.named(column.type()),
                (one, other) -> one == other ? one : SqlType.UNKNOWN);
          }
          (column.type().matches("DECFLOAT(\\(\\d{3,}\\))?") ? unlimited : limited).add(key);
          fractional.merge(key, column.hasFraction(), Boolean::logicalAnd);
          (column.type().startsWith("CHAR") ? texts : others).add(key);
          if (column.type().matches("(DECFLOAT|DOUBLE|REAL|FLOAT).*")) {
            floats.add(key);
          } else if (column.type().equals("DATE")) {
            dates.add(key);
          }
        }
      }
      if (isInner && node.isName() && followsOperand(level, i)) {
        types.put(node.key(), SqlType.UNKNOWN);
        others.add(node.key());
      }
      boolean namesColumns =
          node.is("(")
              && Node.at(level, i - 1).isName()
              && !Node.at(level, i - 1).isAny(Set.of("OVER", "FILTER", "GROUP"))
              && !Node.at(level, i - 2).is("VIEW")
              && (Node.startsWith(level, i + 1, "AS", "(") || followsOperand(level, i - 1));
      if (namesColumns) {
        node.children().forEach(name -> types.put(name.key(), SqlType.UNKNOWN));
        node.children().forEach(name -> others.add(name.key()));
        node.children().forEach(name -> declared.put(name.key(), SqlType.UNKNOWN));
      }
      collect(node.children(), true);
    }
  }

  /// Whether a name is an alias, with or without AS.
  static boolean followsOperand(List<Node> level, int at) {
    Node before = Node.at(level, at - 1);
    boolean isOperand =
        before.isName()
            ? Terms.isFunction(before)
                && !before.isAny(Set.of("INTO", "TABLE", "REFERENCES", "CASE"))
            : before.kind() != Node.Kind.SIGN;
    return Terms.isFunction(level.get(at)) && (before.is("AS") || isOperand);
  }
}
