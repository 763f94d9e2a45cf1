package meridian.program;

import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Value;

/// Internal: the result of running a program.
public sealed interface ProgramEnd {
  /// It ran to its end, and what it wrote has happened.
  record Returned(List<Returning> values) implements ProgramEnd {
    public Returned {
      values = List.copyOf(values);
    }
  }

  /// It gave up, and wrote nothing. Run again on the same values it would do the same.
  record GaveUp(String reason) implements ProgramEnd {}

  /// It wanted a key that is not in its footprint, and wrote nothing.
  ///
  /// @param isWrite whether it wanted to set or delete it, and not to read it
  record Strayed(Key key, boolean isWrite) implements ProgramEnd {}

  /// Bytes of names, texts and values.
  default long sizeBytes() {
    return switch (this) {
      case Returned(List<Returning> values) ->
          values.stream()
              .mapToLong(each -> each.name().length() + each.value().map(Value::size).orElse(0))
              .sum();
      case GaveUp(String reason) -> reason.length();
      case Strayed strayed -> strayed.key().size();
    };
  }

  /// Something that a program tells its caller.
  record Returning(String name, Optional<Value> value) {}
}
