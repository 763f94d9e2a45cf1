package meridian.sql.engine.tree;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.Field;

/// A whole statement that reads or changes rows.
///
/// @param changes those in its WITH, by the column that stands for each in [Relation.Returned]
public record Command(Main main, SequencedMap<Column, Change> changes) {
  /// The part after WITH.
  public sealed interface Main {}

  /// A query, with a field for each column of its rows.
  public record Query(Relation rows, List<Field> fields) implements Main {}

  /// A change.
  ///
  /// @param input present for COPY, and stands for its data in [Relation.Returned]
  public record Write(Change change, Optional<Relation.Returned> input) implements Main {}

  /// Returns this statement with each of its outermost queries changed.
  public Command map(UnaryOperator<Relation> change) {
    var mapped = new LinkedHashMap<Column, Change>();
    changes.forEach((name, one) -> mapped.put(name, one.map(change)));
    return new Command(
        switch (main) {
          case Query(var rows, var fields) -> new Query(change.apply(rows), fields);
          case Write(var one, var input) -> new Write(one.map(change), input);
        },
        mapped);
  }

  public void forEach(Consumer<Relation> action) {
    var _ =
        map(
            relation -> {
              action.accept(relation);
              return relation;
            });
  }

  /// Returns all its changes, with the main one last.
  public List<Change> allChanges() {
    return Relation.concat(
        List.copyOf(changes.values()),
        main instanceof Write write ? List.of(write.change()) : List.of());
  }

  /// Returns the columns of its result, unless it is a change without RETURNING.
  public Optional<List<Field>> result() {
    return switch (main) {
      case Query query -> Optional.of(query.fields());
      case Write write -> write.change().returning().map(Change.Returning::fields);
    };
  }
}
