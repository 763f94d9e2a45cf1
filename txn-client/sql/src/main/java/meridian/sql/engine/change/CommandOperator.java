package meridian.sql.engine.change;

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
  private final Optional<Operator> query;
  private final Optional<ChangeOperator> main;
  private final OptionalInt inputSlot;

  /// The changes in WITH, by the slots through which their rows are read.
  private final SequencedMap<Integer, ChangeOperator> named = new LinkedHashMap<>();

  /// @param callsRoutines whether it calls a volatile function of the user
  public CommandOperator(Command command, boolean callsRoutines, Compiler compiler) {
    this.compiler = compiler;
    command
        .changes()
        .forEach(
            (name, change) ->
                named.put(
                    compiler.slotOf(name), new ChangeOperator(compiler, change, callsRoutines)));
    switch (command.main()) {
      case Command.Query(var rows, _) -> {
        query = Optional.of(compiler.compile(rows));
        main = Optional.empty();
        inputSlot = OptionalInt.empty();
      }
      case Command.Write(var change, var input) -> {
        query = Optional.empty();
        main = Optional.of(new ChangeOperator(compiler, change, callsRoutines));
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
    var after = new AfterEvents((StorageContext) context);
    var pending = new ArrayDeque<Operator>();
    named.forEach(
        (slot, change) -> {
          pending.push(once(change, after));
          frame.slots()[slot] = pending.getFirst();
        });
    var rows = new RowBuffer(memory.open());
    query.ifPresent(operator -> operator.open(frame).forEach(rows::add));
    long count = main.map(change -> change.run(frame, after, rows::add)).orElse(0L);
    // As in PostgreSQL, the changes whose rows nothing has read follow, from the last to the first.
    pending.forEach(change -> change.open(frame));
    after.fire();
    return new Output(rows.reader(), count);
  }

  private static Operator once(ChangeOperator change, AfterEvents after) {
    return new Operator() {
      private @Nullable RowBuffer returned;

      @Override
      public Batches open(Frame frame) {
        if (returned == null) {
          returned = new RowBuffer(frame.memory().open());
          change.run(frame, after, returned::add);
        }
        return returned.reader();
      }
    };
  }
}
