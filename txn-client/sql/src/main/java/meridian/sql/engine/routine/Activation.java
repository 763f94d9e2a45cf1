package meridian.sql.engine.routine;

import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.sql.engine.Execution;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The state of one call of a routine.
final class Activation {
  final Program program;
  final Execution execution;
  final @Nullable Object[] values;

  /// The type of each variable, which for a record is that of its current row.
  final Type<?>[] types;

  int line;
  long rowCount;
  @Nullable Object result;

  /// Whether the statement that has started last is a query whose rows have effects or are locked
  /// when read.
  boolean hasPendingEffects;

  /// The error whose handler is running.
  Optional<SqlError> handled = Optional.empty();

  private Memory.@Nullable Account setMemory;
  private @Nullable RowBuffer set;

  Activation(Program program, List<@Nullable Object> arguments, Execution execution) {
    this.program = program;
    this.execution = execution;
    this.values = Arrays.copyOf(arguments.toArray(), program.variables().size());
    this.types = program.variables().toArray(Type<?>[]::new);
  }

  @Nullable Object convert(Constant value, Field target) {
    return program.conversions().convert(value, target, execution);
  }

  @Nullable Object convert(Constant value, Type<?> target) {
    return convert(value, new Field("", target));
  }

  /// Returns the text form of a value, unless it is NULL.
  Optional<String> text(Constant value) {
    return Optional.ofNullable(value.value())
        .map(one -> value.type().erased().format(one, execution));
  }

  void assign(Variable variable, Constant value) {
    if (!variable.hasDynamicType()) {
      store(variable, convert(value, variable.field()));
    } else if (!variable.isRecord()) {
      types[variable.slot()] = value.type();
      store(variable, value.value());
    } else if (value.value() instanceof RecordValue row) {
      types[variable.slot()] =
          value.type().equals(RECORD) ? RecordType.of(row.fields()) : value.type().base();
      store(variable, row);
    } else if (value.value() == null) {
      store(variable, null);
      types[variable.slot()] = RECORD;
    } else {
      throw SqlError.unsupported(
          "input of anonymous composite types", "assign a row to the record");
    }
  }

  /// Sets a variable to a value of its own type.
  void store(Variable variable, @Nullable Object value) {
    if (value == null && variable.isNotNull()) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
          "null value cannot be assigned to variable \"%s\" declared NOT NULL", variable.name());
    }
    values[variable.slot()] = value;
  }

  /// Runs a nested statement. It ends when `reader` returns, whether or not all rows have been
  /// read.
  <T> T run(
      PreparedQuery statement,
      List<@Nullable Object> parameters,
      Function<StatementResult, T> reader) {
    try (Memory memory = execution.memory().nested()) {
      return execution.whileOpen(
          statement,
          () -> {
            StatementResult result =
                execution.run(statement, parameters, program.isVolatile(), memory);
            hasPendingEffects = !statement.changesRows() && statement.hasEffects();
            return reader.apply(result);
          });
    }
  }

  /// Adds a value to the result of a set-returning function.
  void returnNext(@Nullable Object value) {
    if (set == null) {
      setMemory = execution.memory().open();
      set = new RowBuffer(setMemory);
    }
    set.add(new @Nullable Object[] {value});
  }

  Iterator<@Nullable Object> returnedSet() {
    Iterator<@Nullable Object[]> rows = set == null ? Collections.emptyIterator() : set.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public @Nullable Object next() {
        Object value = rows.next()[0];
        if (!rows.hasNext()) {
          discardSet();
        }
        return value;
      }
    };
  }

  void discardSet() {
    if (setMemory != null) {
      setMemory.close();
    }
  }
}
