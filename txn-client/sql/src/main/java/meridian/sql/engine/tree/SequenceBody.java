package meridian.sql.engine.tree;

import java.util.OptionalLong;
import java.util.function.Function;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import org.jspecify.annotations.Nullable;

/// The body of a function that can tell which sequence a call uses.
public record SequenceBody(Function<Scalar.Call, OptionalLong> sequence, Body.General<?> body)
    implements Body.General<Object> {
  /// Returns the number of the sequence that a call uses, if that is known before it runs.
  public static OptionalLong sequenceOf(Scalar.Call call) {
    return call.function().body() instanceof SequenceBody known
        ? known.sequence.apply(call)
        : OptionalLong.empty();
  }

  @Override
  public @Nullable Object apply(Call call) {
    return body.apply(call);
  }
}
