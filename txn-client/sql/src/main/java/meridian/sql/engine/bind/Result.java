package meridian.sql.engine.bind;

import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Definition;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;

/// A bound query whose outputs are still expressions over its rows. An output can be an unknown
/// literal, whose type the other side of a UNION may decide.
record Result(Relation rows, List<Output> outputs) {
  static Result of(Relation rows, List<String> names) {
    List<Scalar.Column> columns = rows.columns();
    return new Result(
        rows,
        IntStream.range(0, names.size())
            .mapToObj(i -> new Output(names.get(i), columns.get(i)))
            .toList());
  }

  List<String> names() {
    return outputs.stream().map(Output::name).toList();
  }

  List<Scalar> values() {
    return outputs.stream().map(Output::value).toList();
  }

  List<Field> fields() {
    return outputs.stream().map(Output::field).toList();
  }

  Result resolved(Binder binder) {
    return new Result(
        rows,
        outputs.stream()
            .map(one -> new Output(one.name(), binder.coercions.resolved(one.value())))
            .toList());
  }

  /// Returns rows that have a new column for each output.
  Relation project(Binder binder) {
    return project(binder, values());
  }

  Relation project(Binder binder, List<Scalar> values) {
    return new Relation.Project(
        rows,
        values.stream().map(value -> new Definition(binder.newColumn(value), value)).toList());
  }
}
