package meridian.sql.engine.change;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.Operator;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// A compiled [Command]. It is immutable, and can run any number of times.
public final class CommandOperator {
  /// The rows of a run, and how many rows its main change has changed.
  public record Output(Batches rows, long count) {}

  private final Compiler compiler;
  private final boolean isPaced;
  private final Optional<Operator> query;
  private final Optional<ChangeOperator> main;
  private final OptionalInt inputSlot;

  /// The changes in WITH, by the slots through which their rows are read.
  private final SequencedMap<Integer, ChangeOperator> named = new LinkedHashMap<>();

  /// @param isPaced whether it takes one row at a time, because a function could notice any other
  ///   order
  public CommandOperator(Command command, boolean isPaced, Compiler compiler) {
    this.compiler = compiler;
    this.isPaced = isPaced;
    command
        .changes()
        .forEach(
            (name, change) ->
                named.put(compiler.slotOf(name), new ChangeOperator(compiler, change, isPaced)));
    switch (command.main()) {
      case Command.Query(var rows, _) -> {
        query = Optional.of(compiler.compile(rows));
        main = Optional.empty();
        inputSlot = OptionalInt.empty();
      }
      case Command.Write(var change, var input) -> {
        query = Optional.empty();
        main = Optional.of(new ChangeOperator(compiler, change, isPaced));
        inputSlot = input.stream().mapToInt(rows -> compiler.slotOf(rows.change())).findFirst();
      }
    }
  }

  /// Starts a run. A statement that changes rows runs to its end, and any other as it is read.
  ///
  /// @param input the data of COPY
  public Output run(
      List<@Nullable Object> parameters, Batches input, Context context, Memory memory) {
    Frame frame = compiler.newFrame(context, parameters, memory);
    if (main.isEmpty() && named.isEmpty()) {
      return new Output(query.orElseThrow().open(frame), 0);
    }
    inputSlot.ifPresent(slot -> frame.slots()[slot] = (Operator) _ -> input);
    return change(frame, Optional.empty());
  }

  /// Runs a statement that changes rows.
  ///
  /// @param source replaces that of the main change
  Output change(Frame frame, Optional<Operator> source) {
    Memory memory = frame.memory();
    var after = new AfterEvents((StorageContext) frame.context(), memory);
    var pending = new ArrayDeque<Named>();
    named.forEach(
        (slot, change) -> {
          pending.push(new Named(change, after));
          frame.slots()[slot] = pending.getFirst();
        });
    var rows = new RowBuffer(memory.open());
    if (query.isPresent()) {
      Batches all = query.get().open(frame);
      // A function must see the changes for the rows so far, and none for later ones.
      Batches paced = isPaced ? _ -> all.next(1) : all;
      paced.forEach(rows::add);
    }
    long count =
        main.map(
                change ->
                    change.new Run(source.orElse(change::source), frame, after, rows::add).finish())
            .orElse(0L);
    // As in PostgreSQL, the changes whose rows nothing has read follow, from the last to the first.
    pending.forEach(change -> change.run(frame).finish());
    after.fire();
    return new Output(rows.reader(), count);
  }

  /// Returns the runs of a statement that is a change, with several lists of parameters.
  public Series series(
      List<List<@Nullable Object>> parameters, Series.Host context, Memory memory) {
    return new Series(this, main.orElseThrow(), compiler, parameters, context, memory);
  }

  /// A change in WITH. It starts when it is first needed, and advances as its rows are read.
  private final class Named implements Operator {
    private final ChangeOperator change;
    private final AfterEvents after;
    private @Nullable RowBuffer returned;
    private ChangeOperator.@Nullable Run run;

    Named(ChangeOperator change, AfterEvents after) {
      this.change = change;
      this.after = after;
    }

    ChangeOperator.Run run(Frame frame) {
      if (run == null) {
        returned = new RowBuffer(frame.memory().open());
        run = change.new Run(frame, after, returned::add);
      }
      return run;
    }

    @Override
    public Batches open(Frame frame) {
      if (!isPaced) {
        run(frame).finish(); // Nothing can tell that this is early.
        return requireNonNull(returned).reader();
      }
      return new Batches() {
        private @Nullable Batches reader;

        @Override
        public List<@Nullable Object[]> next(int max) {
          ChangeOperator.Run started = run(frame);
          reader = reader == null ? requireNonNull(returned).reader() : reader;
          List<@Nullable Object[]> batch = reader.next(max);
          while (batch.isEmpty() && !started.hasEnded()) {
            started.advance();
            batch = reader.next(max);
          }
          return batch;
        }
      };
    }
  }
}
