package meridian.sql.engine.functions;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The implementation of a row of the function table. A body has no state of its own.
public sealed interface Body {
  /// A strict function of one argument. Calling it allocates nothing.
  non-sealed interface Unary<A, R> extends Body {
    @Nullable R apply(A a);
  }

  /// A strict function of two arguments. Calling it allocates nothing.
  non-sealed interface Binary<A, B, R> extends Body {
    @Nullable R apply(A a, B b);
  }

  /// A function of any arguments, their types and the context.
  non-sealed interface General<R> extends Body {
    @Nullable R apply(Call call);
  }

  /// A set-returning function, whose rows are computed on demand.
  non-sealed interface SetReturning<R> extends Body {
    Iterator<? extends @Nullable R> apply(Call call);
  }

  /// An aggregate, which starts an accumulator for each group.
  non-sealed interface Aggregate<R> extends Body {
    Accumulator<R> start();
  }

  /// An aggregate whose last argument is written and sorted in WITHIN GROUP. The other arguments
  /// are the same for all rows, and [Accumulator#result] receives them too.
  interface OrderedSet<R> extends Aggregate<R> {}

  /// A function that stands for an expression, in which `a`, `b` and so on are its arguments, each
  /// at most once. The binder puts the expression in place of the call, as PostgreSQL's planner
  /// does, so that the call is as volatile and as strict as the expression is for its actual types.
  record Inline(String expression) implements Body {}

  /// Marks the body of a user's function, which can run statements and so needs a transaction.
  interface UserDefined {
    /// Returns the names, perhaps qualified, that its text has before a parenthesis.
    List<List<String>> calledNames();
  }

  /// Marks the body of a procedure. Its row has the outputs among its parameters too, and returns
  /// them as a record.
  interface Procedure extends UserDefined {

    /// The positions of the outputs among the parameters.
    List<Integer> outputs();

    /// The positions of the inputs, which are all that a call in a query is matched with.
    List<Integer> inputs();
  }

  /// A conversion that changes only the type, such as that from `varchar` to `text`.
  record Same() implements Body {}

  /// A window function, which is called for each row of a partition.
  non-sealed interface Window<R> extends Body {
    @Nullable R apply(Partition partition);
  }

  /// A function that PostgreSQL has and Meridian lacks. It takes part in overload resolution, so
  /// that a call is refused instead of being resolved to another function.
  record Missing() implements Body {}
}
