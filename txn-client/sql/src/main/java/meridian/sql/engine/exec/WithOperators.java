package meridian.sql.engine.exec;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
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
                .get(frame, memory -> new Spool(source.open(frame), memory, new ArrayList<>()))
                .reader(),
            frame);
  }

  /// Keeps the rows of a stream for several readers.
  private record Spool(Batches source, Memory.Account memory, List<@Nullable Object[]> rows) {
    Batches reader() {
      return new Batches() {
        private int position;

        @Override
        public List<@Nullable Object[]> next(int max) {
          if (position == rows.size()) {
            List<@Nullable Object[]> more = source.next(max);
            more.forEach(memory::hold);
            rows.addAll(more);
          }
          int start = position;
          position += Math.min(max, rows.size() - start);
          return new ArrayList<>(rows.subList(start, position));
        }
      };
    }
  }

  /// The rows that one round of a recursion has found.
  private record Round(List<@Nullable Object[]> rows) {}

  static Operator recursion(Compiler compiler, Relation.Recursion recursion) {
    Operator initial = compiler.compile(recursion.initial());
    Operator step = compiler.compile(recursion.step());
    List<Type<Object>> types = RowKey.typesOf(recursion.columns());
    int previous = compiler.slots.ofColumn(recursion.previous().id());
    int accounts = compiler.slots.reserve(3);
    return frame -> {
      var seen = new HashSet<RowKey>();
      Memory.Account ofSeen = frame.account(accounts + 2);
      return Streaming.chain(
          new IntFunction<>() {
            private long rounds;
            private List<@Nullable Object[]> found = List.of();

            @Override
            public Optional<Batches> apply(int max) {
              if (rounds > 0 && found.isEmpty()) {
                return Optional.empty();
              }
              frame.slots()[previous] = new Round(found);
              found = new ArrayList<>();
              // Two accounts take turns, because only the last two rounds are kept.
              Memory.Account memory = frame.account(accounts + (int) (rounds % 2));
              Batches rows = (rounds++ == 0 ? initial : step).open(frame);
              return Optional.of(Streaming.filter(rows, row -> keep(row, memory)));
            }

            private boolean keep(@Nullable Object[] row, Memory.Account memory) {
              boolean isNew =
                  recursion.isAll() || SetOperators.add(seen, new RowKey(types, row), ofSeen);
              if (isNew) {
                memory.hold(row);
                found.add(row);
              }
              return isNew;
            }
          });
    };
  }

  static Operator previousRound(Compiler compiler, Relation.PreviousRound round) {
    int slot = compiler.slots.ofColumn(round.previous().id());
    return frame -> Streaming.of(((Round) requireNonNull(frame.slots()[slot])).rows(), frame);
  }
}
