package meridian.sql.engine.deparse;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.bind.Output;
import meridian.sql.engine.deparse.Term.Form;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.OperatorName;

/// Prints the expressions of one query. PostgreSQL shows an implicit cast in some places, such as
/// the arguments of a call, and hides it in others. A literal always gets its type.
record ExpressionText(Subject subject, Namespace names) {
  /// A value in a select list or a row, of which a star has several.
  record Value(Term term, Scalar bound, String name) {}

  ValueText values() {
    return new ValueText(subject);
  }

  Term shown(Expr written) {
    return converted(written, 0, true);
  }

  List<Term> shown(List<Expr> written) {
    return written.stream().map(this::shown).toList();
  }

  Term hidden(Expr written) {
    return converted(written, 0, false);
  }

  Term converted(Expr written, int binding, boolean showsCast) {
    Scalar value = subject.bindings.value(written, binding);
    Term term = plain(written);
    if (written instanceof Expr.Collate && value.type().equals(UNKNOWN)) {
      return term; // Its literal has been converted instead.
    }
    return subject
        .bindings
        .converted(value)
        .map(result -> values().cast(term, value, result, showsCast))
        .orElse(term);
  }

  /// Returns the values for which an expression stands in a list.
  List<Value> expanded(Expr written, boolean showsCast) {
    Optional<List<Output>> columns = subject.bindings.expanded(written);
    if (columns.isEmpty()) {
      Scalar value = subject.bindings.value(written);
      Term term = converted(written, 0, showsCast);
      // A star here would be expanded.
      boolean isWholeRow =
          term.form() == Form.COLUMN
              && value instanceof Scalar.Column column
              && values().place(column).column() == Range.Place.WHOLE_ROW;
      return List.of(
          new Value(
              isWholeRow
                  ? Term.enclosed(term, "::", values().type(value.type(), NO_MODIFIER))
                  : term,
              value,
              subject.binder.nameOf(written)));
    }
    return columns.get().stream()
        .map(
            one ->
                new Value(
                    written instanceof Expr.Member member
                        ? field(member.operand(), one.name())
                        : values().column(one.value(), one.name()),
                    one.value(),
                    one.name()))
        .toList();
  }

  List<Term> fields(List<Expr> written, boolean showsCast) {
    return written.stream()
        .flatMap(one -> expanded(one, showsCast).stream())
        .map(Value::term)
        .toList();
  }

  /// Prints an expression without its own implicit cast.
  Term plain(Expr written) {
    Scalar value = subject.bindings.value(written);
    var comparisons = new ComparisonText(this);
    return switch (written) {
      case Expr.Literal _ -> values().constant((Scalar.Constant) value);
      case Expr.Prefix _ when value instanceof Scalar.Constant number -> values().constant(number);
      case Expr.Name(_, List<String> name)
          when value instanceof Scalar.Call row && row.is(Forms.ROW) ->
          new Term(Form.COLUMN, Piece.of(Identifiers.quoteIdent(name.getLast()), ".*"));
      case Expr.Star(_, List<String> name) when value instanceof Scalar.Call ->
          new Term(Form.COLUMN, Piece.of(Identifiers.quoteIdent(name.getLast()), ".*"));
      case Expr.Name(_, List<String> parts)
          when parts.size() == 1
              || value instanceof Scalar.Column
              || parts.getLast().equals("tableoid") ->
          values().column(value, parts.getLast());
      case Expr.Star _ when value instanceof Scalar.Column -> values().column(value, "");
      case Expr.Prefix not when not.operator().equals("NOT") -> comparisons.negation(not);
      case Expr.Prefix(_, String operator, Expr operand) ->
          new Term(
              Form.OPERATOR,
              Piece.of(OperatorName.of(operator).sign(), " ", shown(operand).operand()).explicit());
      case Expr.Infix infix -> comparisons.infix(infix, false);
      case Expr.Logical logical ->
          Term.logical(
              Form.valueOf(logical.operator()), operands(logical).map(this::hidden).toList());
      case Expr.Test(_, Expr operand, String predicate) ->
          Term.test(converted(operand, 0, predicate.endsWith("NULL")), predicate);
      case Expr.Between between -> comparisons.between(between, false);
      case Expr.In in -> comparisons.in(in, false);
      case Expr.Quantified quantified -> comparisons.quantified(quantified, false);
      case Expr.Case choice -> choice(choice, value);
      case Expr.Cast cast -> cast(cast.operand(), value);
      case Expr.Row row -> Term.enclosed("ROW(", Piece.list(fields(row.fields(), true)), ")");
      case Expr.Array array -> array(array, value);
      case Expr.Member member when value instanceof Scalar.Call call && call.is(Forms.FIELD) ->
          field(member.operand(), member.name());
      case Expr.Subscripts subscripts -> subscripts(subscripts);
      case Expr.Collate(_, Expr operand, _) when losesCollation(operand) -> shown(operand);
      case Expr.Collate(_, Expr operand, String collation) ->
          new Term(
              Form.OTHER,
              Piece.of(shown(operand).operand(), " COLLATE ", Identifiers.quoteIdent(collation))
                  .explicit());
      case Expr.Subquery subquery -> subquery(subquery);
      case Expr.Call call -> new CallText(this).call(call, value);
      case Expr.Special special -> special(special, value);
      default -> throw new Unprintable("a call that is written like a column");
    };
  }

  /// Whether the operand of COLLATE is a literal that has become something other than a text.
  private boolean losesCollation(Expr operand) {
    return subject
        .bindings
        .converted(subject.bindings.value(operand))
        .filter(result -> !Scalars.isCollatable(result))
        .isPresent();
  }

  /// PostgreSQL's parser extends a chain of AND or OR even beyond a closing parenthesis.
  private static Stream<Expr> operands(Expr.Logical logical) {
    Expr first = logical.operands().getFirst();
    return Stream.concat(
        first instanceof Expr.Logical left && left.operator().equals(logical.operator())
            ? operands(left)
            : Stream.of(first),
        logical.operands().stream().skip(1));
  }

  Term cast(Expr operand, Scalar result) {
    if (operand instanceof Expr.Array array && !subject.bindings.isBound(operand)) {
      return array(array, result);
    }
    Scalar from = subject.bindings.value(operand);
    if (operand instanceof Expr.Row row
        && result instanceof Scalar.Call call
        && call.is(Forms.ROW)
        && !from.type().equals(result.type())) {
      List<Value> fields =
          row.fields().stream().flatMap(one -> expanded(one, true).stream()).toList();
      List<Term> converted =
          IntStream.range(0, fields.size())
              .mapToObj(
                  i ->
                      values()
                          .cast(
                              fields.get(i).term(),
                              fields.get(i).bound(),
                              call.arguments().get(i),
                              true))
              .toList();
      return Term.enclosed(
          "ROW(", Piece.list(converted), ")::", values().type(result.type(), NO_MODIFIER));
    }
    return values().cast(plain(operand), from, result, true);
  }

  private Term array(Expr.Array array, Scalar value) {
    if (!(value instanceof Scalar.Call call && (call.is(Forms.ARRAY) || call.is(Forms.STACK)))) {
      throw new Unprintable("a converted array constructor");
    }
    var elements = new ArrayList<Term>();
    for (Expr element : array.elements()) {
      elements.add(cast(element, call.arguments().get(elements.size())));
    }
    return array(elements, value.type());
  }

  Term array(List<Term> elements, Type<?> type) {
    return Term.enclosed(
        "ARRAY[",
        Piece.list(elements),
        elements.isEmpty() ? "]::" + values().type(type, NO_MODIFIER) : "]");
  }

  private Term choice(Expr.Case choice, Scalar value) {
    Optional<Expr> repeated = choice.operand().filter(one -> mustRepeat(one, choice.tests()));
    Piece operand =
        choice
            .operand()
            .filter(_ -> repeated.isEmpty())
            .map(one -> Piece.of(" ", shown(one)))
            .orElse(Piece.NONE);
    var branches = new ArrayList<Piece>();
    for (int i = 0; i < choice.tests().size(); i++) {
      Expr test = choice.tests().get(i);
      Term condition = repeated.map(one -> equality(one, test)).orElseGet(() -> hidden(test));
      branches.add(Piece.of("WHEN ", condition, " THEN ", shown(choice.results().get(i))));
    }
    var unknown = new Scalar.Constant(UNKNOWN, null);
    branches.add(
        Piece.of(
            "ELSE ",
            choice
                .otherwise()
                .map(this::shown)
                .orElseGet(() -> values().cast(values().constant(unknown), unknown, value, true))));
    return new Term(
        Form.ENCLOSED,
        out -> {
          out.newLine(0);
          out.indent(Layout.HALF_STEP);
          Piece.of("CASE", operand).write(out);
          for (Piece branch : branches) {
            out.newLine(0);
            branch.write(out);
          }
          out.indent(-Layout.HALF_STEP);
          out.newLine(0);
          out.add("END");
        });
  }

  /// Whether the comparisons of an operand must be spelled out, to name the schema of their
  /// operator.
  private boolean mustRepeat(Expr operand, List<Expr> others) {
    boolean must =
        others.stream().map(subject.bindings::value).anyMatch(subject::needsQualifiedEquality);
    if (must && Scalars.isVolatile(subject.bindings.value(operand))) {
      throw new Unprintable("a volatile operand that would have to be repeated");
    }
    return must;
  }

  private Term equality(Expr left, Expr right) {
    String operator = new ComparisonText(this).shown("=", subject.bindings.value(right));
    return Term.infix(shown(left), operator, shown(right));
  }

  private Term special(Expr.Special special, Scalar value) {
    String keyword = special.keyword().toUpperCase(Locale.ROOT);
    List<Expr> operands = special.operands();
    if (keyword.equals("NULLIF") && mustRepeat(operands.getFirst(), operands.subList(1, 2))) {
      Expr first = operands.getFirst();
      return Term.enclosed(
          "CASE WHEN ",
          equality(first, operands.getLast()),
          " THEN NULL ELSE ",
          shown(first),
          " END");
    }
    return switch (keyword) {
      case "COALESCE", "GREATEST", "LEAST", "NULLIF", "GROUPING" ->
          Term.enclosed(keyword, "(", Piece.list(shown(operands)), ")");
      default ->
          Term.enclosed(
              keyword, value.modifier() == NO_MODIFIER ? "" : "(" + value.modifier() + ")");
    };
  }

  Term field(Expr operand, String name) {
    if (subject.bindings.value(operand) instanceof Scalar.Column column
        && (operand instanceof Expr.Name || operand instanceof Expr.Star)
        && values().place(column).column() == Range.Place.WHOLE_ROW) {
      Range range = values().place(column).range();
      return new Term(
          Form.COLUMN,
          out -> {
            if (range.needsAliases()) {
              throw new Unprintable("a field of a row with aliases");
            }
            out.add(Identifiers.quoteIdent(range.name) + "." + Identifiers.quoteIdent(name));
          });
    }
    Term row = shown(operand);
    boolean isBare = row.form() == Form.FIELD || row.form() == Form.SUBSCRIPT;
    return new Term(
        Form.FIELD,
        Piece.of(isBare ? row : Piece.of("(", row, ")"), ".", Identifiers.quoteIdent(name)));
  }

  private Term subscripts(Expr.Subscripts subscripts) {
    Term array = hidden(subscripts.operand());
    boolean isBare = array.form() == Form.COLUMN || array.form() == Form.FIELD;
    var parts = new ArrayList<Piece>(List.of(isBare ? array : Piece.of("(", array, ")")));
    for (Expr.Bounds bounds : subscripts.bounds()) {
      Piece lower = subscripts.isSlice() ? Piece.of(bound(bounds.lower()), ":") : Piece.NONE;
      parts.add(Piece.of("[", lower, bound(bounds.upper()), "]"));
    }
    return new Term(Form.SUBSCRIPT, Piece.joined("", parts));
  }

  private Piece bound(Optional<Expr> written) {
    return written.<Piece>map(this::hidden).orElse(Piece.NONE);
  }

  private Term subquery(Expr.Subquery subquery) {
    Piece query = query(subquery);
    return new Term(
        Form.TEST,
        subquery.keyword().equals("EXISTS")
            ? Piece.of("(EXISTS ", query, ")")
            : Piece.of(subquery.keyword(), query));
  }

  /// Returns a subquery in its parentheses.
  Piece query(Expr.Subquery subquery) {
    return Piece.of("(", new QueryText(subject, List.of(), false).of(subquery.query(), names), ")");
  }
}
