package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Compiles the DECLARE section of one block.
final class Declarations {
  private final Source source;
  private final Tokens in;
  private final List<Step> initializers = new ArrayList<>();
  private Names names;

  Declarations(Source source, Names names) {
    this.source = source;
    this.in = source.in;
    this.names = names;
  }

  /// The names with the variables so far.
  Names names() {
    return names;
  }

  /// The steps that give the variables their first values, each time that the block starts.
  List<Step> initializers() {
    return initializers;
  }

  /// Reads one declaration.
  void parse() {
    String name = in.label();
    if (names.declares(name)) {
      throw SqlState.SYNTAX_ERROR.error("duplicate declaration of \"%s\"", name);
    }
    names = names.with(name, in.take("ALIAS", "FOR") ? aliased() : variable(name));
    in.expect(";");
  }

  private Variable aliased() {
    List<String> path = source.path();
    return names
        .variable(path)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_OBJECT.error(
                    "variable \"%s\" does not exist", String.join(".", path)));
  }

  private Variable variable(String name) {
    if (in.peek().isAny(Set.of("CURSOR", "SCROLL", "REFCURSOR")) || in.is("NO", "SCROLL")) {
      throw Commands.cursorRefusal();
    }
    int line = source.line();
    boolean isConstant = in.take("CONSTANT");
    Field type = type();
    in.refuse("COLLATE", "omit it");
    boolean isNotNull = in.take("NOT", "NULL");
    Optional<Sql> initial =
        in.takeAny(":=", "=", "DEFAULT").isEmpty()
            ? Optional.empty()
            : Optional.of(source.expression(names));
    if (isNotNull && initial.isEmpty()) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
          "variable \"%s\" must have a default value, since it's declared NOT NULL", name);
    }
    Variable variable = source.unit.declare(type.named(name), isConstant, isNotNull);
    initializers.add(
        Step.of(
            call -> {
              call.line = line;
              call.assign(
                  variable,
                  initial.isEmpty() ? new Constant(UNKNOWN, null) : initial.get().value(call));
            }));
    return variable;
  }

  private Field type() {
    int start = in.index();
    List<String> path = source.path();
    if (in.take("%", "ROWTYPE")) {
      return new Field(
          "",
          rowType(path)
              .orElseThrow(
                  () ->
                      SqlState.UNDEFINED_TABLE.error(
                          "relation \"%s\" does not exist", String.join(".", path))));
    }
    if (in.take("%", "TYPE")) {
      return names
          .variable(path)
          .map(Variable::field)
          .or(() -> column(path))
          .orElseThrow(
              () ->
                  SqlState.SYNTAX_ERROR.error(
                      "invalid type name \"%s%%TYPE\"", String.join(".", path)));
    }
    in.seek(start);
    Field type =
        new Binder(source.unit.catalog, source.unit.context, List.of()).type(TypeName.parse(in));
    if (type.type() instanceof PseudoType || type.type().equals(RECORD.array())) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("a variable has pseudo-type %s", type.type());
    }
    return type;
  }

  private Optional<Field> column(List<String> path) {
    return path.size() < 2
        ? Optional.empty()
        : rowType(path.subList(0, path.size() - 1))
            .flatMap(RecordType::fields)
            .orElse(List.of())
            .stream()
            .filter(column -> column.name().equals(path.getLast()))
            .findFirst();
  }

  private Optional<RecordType> rowType(List<String> name) {
    return source
        .unit
        .catalog
        .type(name)
        .filter(RecordType.class::isInstance)
        .map(RecordType.class::cast);
  }
}
