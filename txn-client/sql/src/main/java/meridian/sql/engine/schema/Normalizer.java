package meridian.sql.engine.schema;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// Gives a user's expression or query the form of [StoredSql]. It binds the text, and replaces
/// whatever could later mean something else: the names of the user's objects by their numbers, and
/// literals such as `'today'` by the values that they have now.
///
/// @param context that of the statement, which decides the values of literals
public record Normalizer(BoundCatalog catalog, Context context) {
  /// A stored expression, and its bound value.
  public record Expression(String stored, Scalar value) {}

  /// A stored query.
  ///
  /// @param relations the numbers of the tables and views that it names
  public record Selection(String stored, List<Field> fields, List<Long> relations) {}

  /// @param rows the rows that the expression reads, as for [Binder#expression(Expr, List)]
  /// @param target what the value is assigned to
  public Expression expression(String sql, List<RecordType> rows, Optional<Field> target) {
    String source = withoutRegclass(sql);
    StatementParser.Located<Expr> parsed = StatementParser.locatedExpression(source);
    var meanings = new Meanings();
    var text = new TokenText(source);
    refuseRegclass(text);
    Scalar value =
        bind(new Binder(catalog.withSystem(), context, meanings), parsed.tree(), rows, target);
    meanings.names.forEach(
        (offset, meaning) -> column(text, text.at(offset), meaning, rows.size()));
    objects(text, parsed, meanings, true);
    String stored = StoredSql.MARK + text;
    return new Expression(
        stored,
        verified(
            value.type(),
            Scalar::type,
            () -> bind(catalog.storedBinder(), StatementParser.expression(stored), rows, target)));
  }

  private static Scalar bind(
      Binder binder, Expr expression, List<RecordType> rows, Optional<Field> target) {
    Scalar value = binder.expression(expression, rows);
    return target.isEmpty() && !value.type().equals(UNKNOWN)
        ? value
        : binder.assigned(value, target.orElse(new Field("", TEXT)));
  }

  /// Only the two rows of a trigger's condition need a qualifier, or can be read as a whole.
  private static void column(TokenText text, int first, Scalar meaning, int rows) {
    List<String> name = text.name(first);
    if (meaning instanceof Scalar.Column) {
      text.replaceName(
          first,
          (rows > 1 && name.size() > 1 ? name.getFirst() + "." : "")
              + Token.quoted(name.getLast()));
    } else if (rows > 1 && name.size() == 1) {
      text.replaceName(first, name.getFirst());
    } else {
      throw SqlError.unsupported("a whole row in a definition", "name its columns");
    }
  }

  public Selection query(String sql) {
    return query(sql, false);
  }

  /// @param mayChange whether its WITH may contain changes, because it runs only once
  public Selection query(String sql, boolean mayChange) {
    String source = withoutRegclass(sql);
    StatementParser.Located<Query> parsed = StatementParser.locatedQuery(source);
    var meanings = new Meanings();
    List<Field> fields =
        new Binder(catalog.withSystem(), context, meanings)
            .query(parsed.tree(), mayChange)
            .fields();

    var text = new TokenText(source);
    var relations = new TreeMap<Long, List<StoredQuery.Column>>();
    for (From.Table written : meanings.relations.values()) {
      catalog
          .names()
          .relation(written.name())
          .map(Names.Entry::definition)
          .ifPresent(
              relation -> {
                if (relation instanceof Definition.Sequence) {
                  throw SqlError.unsupported(
                      "reading a sequence in a definition", "read pg_sequences");
                }
                relations.put(relation.number(), StoredQuery.columns(relation));
                text.replaceName(
                    Meanings.start(text, written),
                    StoredSql.name(relation.number(), written.name().getLast()));
              });
    }
    // The schema in `schema.table.column` would be wrong once the table has moved.
    parsed.columns().stream()
        .map(text::at)
        .filter(first -> text.get(first + 1).is(".") && text.get(first + 3).is("."))
        .forEach(first -> text.replace(first, first + 1, ""));
    objects(text, parsed, meanings, false);
    var stored = new StoredQuery(relations, text.toString());
    var binder = new Binder(catalog.scope(relations), NeutralContext.INSTANCE, List.of());
    var _ =
        verified(fields, Binder.BoundQuery::fields, () -> binder.query(stored.tree(), mayChange));
    return new Selection(stored.stored(), fields, List.copyOf(relations.keySet()));
  }

  /// Binds the stored form, so that a text is refused now if that form has lost something.
  private static <T, K> T verified(K expected, Function<T, K> summary, Supplier<T> bind) {
    String reason = "its type would change";
    try {
      T bound = bind.get();
      if (summary.apply(bound).equals(expected)) {
        return bound;
      }
    } catch (SqlError lost) {
      reason = String.valueOf(lost.getMessage());
    }
    throw SqlError.unsupported(
        "storing this text (" + reason + ")",
        "give each table an alias, and call functions as name(arguments)");
  }

  /// A constant of `regclass` cannot be stored. Binding would also refuse it, except that it does
  /// not find a table that the same statement creates.
  private static void refuseRegclass(TokenText text) {
    for (int i = 0; i < text.size(); i++) {
      if (text.get(i).is("REGCLASS")) {
        int start = text.get(i - 1).is(".") ? i - 2 : i;
        if (IntStream.of(start - 2, i + 1, i + 2)
            .anyMatch(at -> text.get(at).category() == Token.Category.STRING)) {
          throw SqlError.unsupported(
              "a constant of type regclass in a definition", "cast it from text");
        }
      }
    }
  }

  /// Removes the cast from `nextval('s'::regclass)`, which is how dumps write it.
  private static String withoutRegclass(String sql) {
    var text = new TokenText(sql);
    for (int i = 0; i < text.size(); i++) {
      if (text.get(i).category() == Token.Category.QUOTED
          && StoredSql.number(text.get(i).value()).isPresent()) {
        throw SqlError.unsupported(
            "the name " + text.get(i).sql() + " in a definition", "choose another");
      }
      if (text.isSequenceName(i)
          && text.get(i + 1).is("::")
          && text.name(i + 2).getLast().equals("regclass")) {
        text.replace(i + 1, text.endOfName(i + 2), "");
      }
    }
    return text.toString();
  }

  /// @param addsTypes whether literals get their types, which a column's next type must not change
  private void objects(
      TokenText text, StatementParser.Located<?> parsed, Meanings meanings, boolean addsTypes) {
    for (int offset : parsed.types()) {
      int first = text.at(offset);
      userType(text.name(first)).ifPresent(type -> text.replaceName(first, type));
    }
    meanings.literals.forEach(
        (offset, values) ->
            literal(text, text.at(offset), values, addsTypes && !meanings.typed.contains(offset)));
    meanings.calls.forEach((call, value) -> call(text, call, value));
  }

  private Optional<String> userType(List<String> name) {
    boolean isBuiltIn =
        (name.size() == 1 || name.getFirst().equals("pg_catalog"))
            && PostgresCatalog.type(name.getLast()).isPresent();
    return isBuiltIn
        ? Optional.empty()
        : catalog.names().type(name).map(type -> StoredSql.name(type.number(), name.getLast()));
  }

  private void call(TokenText text, Expr.Call call, Scalar value) {
    int first = text.at(call.at());
    List<String> name = Relation.concat(call.qualifier(), List.of(call.name()));
    Optional<Definition> function =
        value instanceof Scalar.Call bound && text.name(first).equals(name)
            ? catalog
                .definitionOf(bound.function())
                .filter(found -> catalog.names().of(found).name().equals(call.name()))
            : Optional.empty();
    if (function.isPresent()) {
      text.replaceName(first, StoredSql.name(function.get().number(), call.name()));
    } else if (SequenceFunctions.takesName(call.name())) {
      int literal = text.endOfName(first) + 2;
      if (!(call.arguments().getFirst() instanceof Expr.Literal) || !text.isSequenceName(literal)) {
        return; // As in PostgreSQL, a computed name is looked up at each call.
      }
      Definition.Sequence sequence = catalog.sequence(text.get(literal).value());
      text.replace(
          literal,
          literal,
          Token.literal(StoredSql.name(sequence.number(), catalog.names().of(sequence).name())));
    } else if (catalog.type(name).filter(value.type()::equals).isPresent()) {
      userType(name).ifPresent(type -> text.replaceName(first, type));
    }
  }

  private void literal(TokenText text, int index, Set<Scalar.Constant> values, boolean addsType) {
    // The parser makes literals of other tokens too, such as the field of EXTRACT.
    if (text.get(index).category() != Token.Category.STRING || text.get(index - 2).is("EXTRACT")) {
      return;
    }
    if (values.size() > 1) {
      if (values.stream()
          .anyMatch(one -> ColumnTypes.element(one.type()).category() == Category.DATETIME)) {
        throw SqlError.unsupported(
            "storing a date or time that has several types", "cast the literal");
      }
      return;
    }
    Scalar.Constant constant = values.iterator().next();
    Type<?> type = constant.type();
    if (!Types.SCALARS.contains(ColumnTypes.element(type))
        && Oids.owner(catalog.stored(), type.oid()).isEmpty()) {
      throw SqlError.unsupported(
          "a constant of type " + type + " in a definition", "cast it from text");
    }
    String value = type.erased().format(requireNonNull(constant.value()), NeutralContext.INSTANCE);
    text.replace(index, index, Token.literal(value) + (addsType ? "::" + typeName(type) : ""));
  }

  private String typeName(Type<?> type) {
    return Oids.owner(catalog.stored(), type.oid())
        .map(
            found ->
                StoredSql.name(found.number(), catalog.names().of(found).name())
                    + (type instanceof ArrayType ? "[]" : ""))
        .orElseGet(() -> ColumnTypes.declared(type, NO_MODIFIER));
  }

  /// Makes a stored expression follow a label of an enum that has a new name.
  public String withLabelRenamed(
      String stored, List<RecordType> rows, Type<?> type, String from, String to) {
    var meanings = new Meanings();
    var _ =
        new Binder(catalog.scope(Map.of()), context, meanings)
            .expression(StatementParser.expression(stored), rows);
    return relabeled(stored, meanings, type, from, to);
  }

  /// Makes a stored query follow a label of an enum that has a new name.
  public String withLabelRenamed(StoredQuery query, Type<?> type, String from, String to) {
    var meanings = new Meanings();
    var _ = new Binder(catalog.scope(query.relations()), context, meanings).query(query.tree());
    return new StoredQuery(query.relations(), relabeled(query.sql(), meanings, type, from, to))
        .stored();
  }

  private static String relabeled(
      String sql, Meanings meanings, Type<?> type, String from, String to) {
    var text = new TokenText(sql);
    meanings.literals.forEach(
        (offset, values) -> {
          for (Scalar.Constant constant : values) {
            if (constant.type().equals(type) && from.equals(constant.value())) {
              text.replace(text.at(offset), text.at(offset), Token.literal(to));
            } else if (constant.value() instanceof ArrayValue array
                && ColumnTypes.element(constant.type()).equals(type)
                && array.elements().contains(from)) {
              throw SqlError.unsupported(
                  "renaming a label that a stored array constant has",
                  "drop what has that constant");
            }
          }
        });
    return text.toString();
  }
}
