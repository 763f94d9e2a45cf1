package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.eval.RowIndex;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The operators of WITH queries. Both compute only as many rows as their users read.
final class WithOperators {
  private WithOperators() {}

  static Operator shared(Compiler compiler, NamedQuery query) {
    Operator source = compiler.compile(query.rows());
    var reuse = new Reuse<Spool>(compiler, query.outerColumns());
    return frame ->
        Streaming.checked(
            reuse
                .get(frame, memory -> new Spool(source.open(frame), new RowBuffer(memory)))
                .reader(),
            frame);
  }

  /// Keeps the rows of a stream for several readers.
  private record Spool(Batches source, RowBuffer rows) {
    Batches reader() {
      Batches kept = rows.reader();
      return max -> {
        List<@Nullable Object[]> batch = kept.next(max);
        if (!batch.isEmpty()) {
          return batch;
        }
        source.next(max).forEach(rows::add);
        return kept.next(max);
      };
    }
  }

  static Operator recursion(Compiler compiler, Relation.Recursion recursion) {
    Operator initial = compiler.compile(recursion.initial());
    Operator step = compiler.compile(recursion.step());
    List<Type<Object>> types = RowKey.typesOf(recursion.columns());
    int previous = compiler.slots.ofColumn(recursion.previous().id());
    int accounts = compiler.slots.reserve(3);
    return frame -> {
      var seen = new RowIndex(types, frame.account(accounts + 2), frame.context());
      return Streaming.chain(
          new IntFunction<>() {
            private long rounds;
            private @Nullable RowBuffer last;

            @Override
            public Optional<Batches> apply(int max) {
              if (last != null && last.size() == 0) {
                return Optional.empty();
              }
              frame.slots()[previous] = last;
              // Two accounts take turns, because only the last two rounds are kept.
              var found = new RowBuffer(frame.account(accounts + (int) (rounds % 2)));
              last = found;
              Batches rows = (rounds++ == 0 ? initial : step).open(frame);
              return Optional.of(Streaming.filter(rows, row -> keep(row, found)));
            }

            private boolean keep(@Nullable Object[] row, RowBuffer found) {
              boolean isNew = recursion.isAll() || seen.addIfAbsent(new RowKey(types, row));
              if (isNew) {
                found.add(row);
              }
              return isNew;
            }
          });
    };
  }

  static Operator previousRound(Compiler compiler, Relation.PreviousRound round) {
    int slot = compiler.slots.ofColumn(round.previous().id());
    return frame ->
        Streaming.of(((RowBuffer) requireNonNull(frame.slots()[slot])).iterator(), frame);
  }
}
