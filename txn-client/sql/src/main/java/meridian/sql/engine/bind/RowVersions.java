package meridian.sql.engine.bind;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.stream.Stream;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.syntax.Statement;

/// What RETURNING knows of a row beyond its values: the rows `old` and `new`, and `merge_action()`.
///
/// @param changed the row after its change, or the deleted one
/// @param hasOld false if the row was inserted
/// @param hasNew false if the row was deleted
record RowVersions(
    Target target,
    List<Scalar.Column> changed,
    List<Scalar.Column> old,
    Scalar.Column hasOld,
    Scalar.Column hasNew) {
  static RowVersions of(Target target, List<Scalar.Column> changed) {
    Binder binder = target.binder();
    return new RowVersions(
        target,
        changed,
        target.newRow(),
        binder.newColumn(BOOL, NO_MODIFIER),
        binder.newColumn(BOOL, NO_MODIFIER));
  }

  /// The columns that follow the changed row among the inputs of RETURNING, if it reads any of
  /// them.
  List<Scalar.Column> columns() {
    return Relation.concat(old, List.of(hasOld, hasNew));
  }

  /// Returns the sources of a statement together with both rows.
  List<Source> addedTo(List<Source> sources, Statement.RowAliases aliases) {
    List<Source> all = sources;
    all = aliases.before().map(name -> with(sources, source(name, old, hasOld))).orElse(all);
    if (aliases.after().isPresent()) {
      all = with(all, source(aliases.after().get(), changed, hasNew));
    }

    if (aliases.before().isEmpty() && isFree("old", all)) {
      all = with(all, source("old", old, hasOld));
    }

    return aliases.after().isEmpty() && isFree("new", all)
        ? with(all, source("new", changed, hasNew))
        : all;
  }

  private static List<Source> with(List<Source> sources, Source next) {
    return FromBinder.together(sources, List.of(next));
  }

  /// A table or a variable keeps its name, so `new` in a trigger means what it does in PostgreSQL
  /// 15.
  private boolean isFree(String name, List<Source> sources) {
    return target.binder().variables.find(List.of(name)).isEmpty()
        && sources.stream().noneMatch(source -> source.isNamed(List.of(name)));
  }

  private Source source(String name, List<Scalar.Column> row, Scalar exists) {
    Source plain = target.source(List.of(name), row);
    return new Source(
        plain.name(),
        plain.columns().stream()
            .map(one -> new Output(one.name(), onlyIf(exists, one.value())))
            .toList(),
        plain.wholeRow().map(whole -> onlyIf(exists, whole)),
        false,
        List.of());
  }

  private Scalar onlyIf(Scalar exists, Scalar value) {
    Origins origins = target.binder().origins;
    var missing = new Scalar.Constant(value.type(), value.modifier(), null);
    var guarded =
        new Scalar.Case(List.of(exists), List.of(value, missing), value.type(), value.modifier());
    origins.set(guarded, origins.of(value));
    return guarded;
  }

  Scalar action() {
    return new Scalar.Case(
        List.of(Scalars.not(hasOld), hasNew),
        Stream.of("INSERT", "UPDATE", "DELETE")
            .<Scalar>map(verb -> new Scalar.Constant(TEXT, verb))
            .toList(),
        TEXT,
        NO_MODIFIER);
  }
}
