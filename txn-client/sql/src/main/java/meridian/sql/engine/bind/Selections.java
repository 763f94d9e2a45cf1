package meridian.sql.engine.bind;

import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.CharType.CHAR;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.NAME;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Withdrawn;

/// Binds what selects a part of a value: names of columns, fields, subscripts and `*`.
record Selections(ScalarBinder scalars) {
  private static final Set<String> MISSING_SYSTEM_COLUMNS = Token.words("ctid xmin xmax cmin cmax");

  Scalar name(List<String> parts) {
    Optional<Scalar> variable = variable(parts);
    if (variable.isEmpty()) {
      return column(parts);
    }
    if (!isColumn(parts)) {
      return variable.get();
    }
    if (scalars.binder().variables.yieldsToColumns()) {
      return column(parts);
    }
    throw SqlState.AMBIGUOUS_COLUMN.error(
        "column reference \"%s\" is ambiguous", String.join(".", parts));
  }

  private Optional<Scalar> variable(List<String> parts) {
    Variables variables = scalars.binder().variables;
    List<String> record = parts.subList(0, parts.size() - 1);
    Optional<Scalar> whole = variables.find(parts);
    if (whole.isPresent() || record.isEmpty()) {
      return whole;
    }
    Optional<Scalar> row = variables.find(record).filter(one -> fields(one).isPresent());
    Optional<Scalar> field = row.flatMap(one -> field(one, parts.getLast()));
    if (row.isPresent() && field.isEmpty() && !isColumn(parts)) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "record \"%s\" has no field \"%s\"", record.getLast(), parts.getLast());
    }
    return field;
  }

  private boolean isColumn(List<String> parts) {
    Scope scope = scalars.scope();
    return parts.size() == 1
        ? scope.column(parts.getFirst()).isPresent() || scope.findSource(parts).isPresent()
        : scope.findSource(parts.subList(0, parts.size() - 1)).stream()
            .flatMap(source -> source.find(parts.getLast()))
            .findAny()
            .isPresent();
  }

  /// Returns the value of `name.*` as one row.
  Scalar wholeRow(List<String> name) {
    return recordVariable(name)
        .orElseGet(
            () ->
                scalars
                    .scope()
                    .source(scalars.binder().catalog.local(name))
                    .wholeRow()
                    .orElseThrow());
  }

  private Optional<Scalar> recordVariable(List<String> name) {
    return scalars.scope().findSource(name).isPresent()
        ? Optional.empty()
        : scalars.binder().variables.find(name);
  }

  private Scalar column(List<String> parts) {
    Scope scope = scalars.scope();
    String name = parts.getLast();
    if (parts.size() == 1) {
      return scope
          .column(name)
          .or(
              () ->
                  Scope.only(
                      scope.sources().stream()
                          .filter(Source::showsColumns)
                          .flatMap(one -> tableOid(one, name).stream()),
                      name))
          .or(() -> scope.findSource(parts).flatMap(Source::wholeRow))
          .orElseThrow(() -> Withdrawn.column(name, undefined(name, '"' + name + '"')));
    }
    Source source =
        scope.source(scalars.binder().catalog.local(parts.subList(0, parts.size() - 1)));
    return Scope.only(source.find(name), name)
        .or(() -> tableOid(source, name))
        .or(() -> source.wholeRow().flatMap(row -> new Calls(scalars).asAttribute(name, row)))
        .orElseThrow(() -> undefined(name, String.join(".", parts)));
  }

  private SqlError undefined(String name, String shown) {
    return MISSING_SYSTEM_COLUMNS.contains(name) && scalars.scope().hasTable()
        ? SqlError.unsupported("the system column " + name, "identify a row by its primary key")
        : SqlState.UNDEFINED_COLUMN.error("column %s does not exist", shown).unknown(name);
  }

  /// Returns the hidden column `tableoid`, which is NULL where an outer join has no row of the
  /// table.
  private Optional<Scalar> tableOid(Source source, String name) {
    return source
        .wholeRow()
        .filter(_ -> name.equals("tableoid"))
        .flatMap(
            row ->
                scalars
                    .binder()
                    .catalog
                    .partitionOid(row.type())
                    .<Scalar>map(function -> new Call(function, OID, row)))
        .or(() -> ownOid(source, name));
  }

  private Optional<Scalar> ownOid(Source source, String name) {
    return source
        .wholeRow()
        .filter(_ -> name.equals("tableoid"))
        .flatMap(
            row ->
                scalars
                    .binder()
                    .catalog
                    .tableOid(row.type())
                    .map(
                        oid ->
                            new Scalar.Case(
                                List.of(new Call(Forms.IS_NULL, BOOL, row)),
                                List.of(
                                    new Scalar.Constant(OID, null), new Scalar.Constant(OID, oid)),
                                OID,
                                NO_MODIFIER)));
  }

  Scalar member(Expr.Member member) {
    if (member.name().equals("*")) {
      throw SqlError.unsupported("row expansion via \"*\" in this place", "name the fields");
    }
    Scalar row = scalars.bind(member.operand());
    return field(row, member.name())
        .map(Collations::requireDerived)
        .or(() -> new Calls(scalars).asAttribute(member.name(), row))
        .orElseThrow(
            () ->
                (row.type().base() instanceof RecordType record
                            && (record.fields().isPresent()
                                || !(member.operand() instanceof Expr.Name))
                        ? SqlState.UNDEFINED_COLUMN
                        : SqlState.WRONG_OBJECT_TYPE)
                    .error("column \"%s\" not found in data type %s", member.name(), row.type()));
  }

  static Optional<Scalar> field(Scalar row, String name) {
    return fields(row).orElse(List.of()).stream()
        .filter(one -> one.name().equals(name))
        .map(Output::value)
        .findFirst();
  }

  /// Returns the fields of a composite value, if its type knows them.
  static Optional<List<Output>> fields(Scalar row) {
    if (!(row.type().base() instanceof RecordType record)) {
      return Optional.empty();
    }
    return record
        .fields()
        .map(
            fields ->
                IntStream.range(0, fields.size())
                    .mapToObj(i -> field(row, fields.get(i), i))
                    .toList());
  }

  private static Output field(Scalar row, Field field, int index) {
    return new Output(
        field.name(),
        new Call(
            Forms.FIELD,
            List.of(row, Scalars.integer(index)),
            RecordType.withoutAnonymousFields(field.type()),
            field.modifier()));
  }

  /// Binds an item of a select list or of RETURNING.
  List<Output> outputs(Query.Item item) {
    return star(item.value())
        .orElseGet(
            () -> {
              Scalar value = scalars.bind(item.value());
              String name = item.alias().orElseGet(() -> scalars.binder().names.of(item.value()));
              return List.of(new Output(name, value));
            });
  }

  /// Returns the values that `*`, `t.*` or `(value).*` stands for. It is empty for all else.
  Optional<List<Output>> star(Expr expression) {
    Optional<List<Output>> values = expansion(expression);
    values.ifPresent(all -> scalars.binder().observer.expansion(expression, all));
    return values;
  }

  private Optional<List<Output>> expansion(Expr expression) {
    return switch (expression) {
      case Expr.Star star when star.table().isEmpty() -> {
        List<Source> sources = scalars.scope().sources();
        if (sources.isEmpty()) {
          throw SqlState.SYNTAX_ERROR
              .error("SELECT * with no tables specified is not valid")
              .at(star.at());
        }
        yield Optional.of(
            sources.stream()
                .filter(Source::showsColumns)
                .flatMap(one -> one.columns().stream())
                .toList());
      }
      case Expr.Star star ->
          recordVariable(star.table())
              .flatMap(Selections::fields)
              .or(() -> Optional.of(scalars.scope().source(star.table()).columns()));
      case Expr.Member member when member.name().equals("*") -> {
        Scalar row = scalars.bind(member.operand());
        List<Output> fields =
            fields(row)
                .orElseThrow(
                    () ->
                        SqlState.WRONG_OBJECT_TYPE.error(
                            "type %s has no known fields", row.type()));
        fields.forEach(one -> Collations.requireDerived(one.value()));
        // Each field repeats the expression. Binding it again counts that against the size limit.
        fields.stream().skip(1).forEach(_ -> scalars.bind(member.operand()));
        yield Optional.of(fields);
      }
      default -> Optional.empty();
    };
  }

  Scalar subscripts(Expr.Subscripts subscripts) {
    return subscripts(Coercions.toBase(scalars.bind(subscripts.operand())), subscripts);
  }

  private Scalar subscripts(Scalar operand, Expr.Subscripts subscripts) {
    if (operand.type().equals(JSONB)) {
      return path(operand, subscripts);
    }
    if (operand.type().equals(NAME)) {
      if (subscripts.isSlice() || subscripts.bounds().size() > 1) {
        throw SqlError.unsupported("these subscripts of a name", "use substr");
      }
      return new Call(
          Forms.BYTE_OF_NAME,
          CHAR,
          operand,
          subscript(subscripts.bounds().getFirst().upper().orElseThrow()));
    }
    ArrayType array = arrayType(operand);
    List<Scalar> arguments =
        Relation.concat(
            List.of(operand),
            bounds(
                subscripts,
                Scalars.integer(Integer.MIN_VALUE),
                Scalars.integer(Integer.MAX_VALUE)));
    return subscripts.isSlice()
        ? new Call(Forms.SLICE, arguments, array.element().array(), operand.modifier())
        : new Call(Forms.ELEMENT, arguments, array.element(), operand.modifier());
  }

  /// Returns a column's value with a new value in one part.
  ///
  /// @param part the column's name with fields and subscripts
  Scalar assigned(Scalar column, Expr part, Scalar value) {
    return switch (part) {
      case Expr.Subscripts at ->
          assigned(column, at.operand(), withSubscripts(partOf(column, at.operand()), at, value));
      case Expr.Member at ->
          assigned(column, at.operand(), withField(partOf(column, at.operand()), at.name(), value));
      default -> value;
    };
  }

  private Scalar partOf(Scalar column, Expr part) {
    return Coercions.toBase(
        switch (part) {
          case Expr.Subscripts at -> subscripts(partOf(column, at.operand()), at);
          case Expr.Member at -> {
            Scalar row = partOf(column, at.operand());
            yield fields(row).orElse(List.of()).get(indexOfField(row, at.name())).value();
          }
          default -> column;
        });
  }

  private static int indexOfField(Scalar row, String name) {
    int index =
        fields(row)
            .orElseThrow(
                () ->
                    SqlState.DATATYPE_MISMATCH.error(
                        "cannot assign to field \"%s\", because %s is not a composite type",
                        name, row.type()))
            .stream()
            .map(Output::name)
            .toList()
            .indexOf(name);
    if (index < 0) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "cannot assign to field \"%s\", because there is no such column in data type %s",
          name, row.type());
    }
    return index;
  }

  private Scalar withField(Scalar row, String name, Scalar value) {
    int index = indexOfField(row, name);
    Scalar field = fields(row).orElseThrow().get(index).value();
    Scalar converted =
        scalars
            .coercions()
            .assign(value, field.type(), field.modifier(), "subfield \"" + name + '"');
    return new Call(
        Forms.SET_FIELD, List.of(row, converted, Scalars.integer(index)), row.type(), NO_MODIFIER);
  }

  private Scalar withSubscripts(Scalar old, Expr.Subscripts subscripts, Scalar value) {
    Overload form;
    Type<?> part;
    List<Scalar> place;
    if (old.type().equals(JSONB)) {
      form = Forms.SET_PATH;
      part = JSONB;
      place = steps(subscripts);
    } else {
      ArrayType array = arrayType(old);
      var omitted = new Scalar.Constant(VOID, "");
      form = subscripts.isSlice() ? Forms.SET_SLICE : Forms.SET_ELEMENT;
      part = subscripts.isSlice() ? array : array.element();
      place = bounds(subscripts, omitted, omitted);
    }
    Scalar converted =
        scalars.coercions().assign(value, part, old.modifier(), "a subscripted assignment");
    return new Call(
        form, Relation.concat(List.of(old, converted), place), old.type(), old.modifier());
  }

  private static ArrayType arrayType(Scalar operand) {
    if (operand.type() instanceof ArrayType array) {
      return array;
    }
    throw SqlState.DATATYPE_MISMATCH.error(
        "cannot subscript type %s because it does not support subscripting", operand.type());
  }

  private List<Scalar> bounds(Expr.Subscripts subscripts, Scalar noLower, Scalar noUpper) {
    var all = new ArrayList<Scalar>();
    for (Expr.Bounds bounds : subscripts.bounds()) {
      if (subscripts.isSlice()) {
        all.add(bounds.lower().map(this::subscript).orElse(noLower));
      }
      all.add(bounds.upper().map(this::subscript).orElse(noUpper));
    }
    ArrayValue.checkDimensions(subscripts.bounds().size());
    return all;
  }

  private Scalar subscript(Expr written) {
    return scalars.coercions().assign(scalars.bind(written), INT4, NO_MODIFIER, "array subscript");
  }

  private Scalar path(Scalar json, Expr.Subscripts subscripts) {
    List<Scalar> steps =
        Scalar.map(steps(subscripts), step -> scalars.coercions().cast(step, TEXT, NO_MODIFIER));
    return scalars.operator(
        "#>", List.of(json, new Call(Forms.ARRAY, steps, TEXT.array(), NO_MODIFIER)));
  }

  /// The subscripts of a jsonb value are the steps of a path, in which a number is a key or an
  /// index.
  private List<Scalar> steps(Expr.Subscripts subscripts) {
    if (subscripts.isSlice()) {
      throw SqlState.DATATYPE_MISMATCH.error("jsonb subscript does not support slices");
    }
    var steps = new ArrayList<Scalar>();
    for (Expr.Bounds bounds : subscripts.bounds()) {
      Scalar step = scalars.bind(bounds.upper().orElseThrow());
      Type<?> type = Casts.isImplicit(step.type(), TEXT) ? TEXT : INT4;
      if (!Casts.isImplicit(step.type(), type)) {
        throw SqlState.DATATYPE_MISMATCH.error("subscript type %s is not supported", step.type());
      }
      steps.add(scalars.coercions().implicit(step, type));
    }
    // Assignment descends through the steps recursively.
    scalars.binder().enter(steps.size());
    scalars.binder().leave(steps.size());
    return steps;
  }
}
