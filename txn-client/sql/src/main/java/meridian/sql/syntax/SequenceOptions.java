package meridian.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The options of a sequence or an identity column.
///
/// @param numbers the value is empty for NO MINVALUE, NO MAXVALUE and a plain RESTART
/// @param owner the qualified column after OWNED BY; an empty name for NONE
/// @param name the name after SEQUENCE NAME
public record SequenceOptions(
    Map<Option, OptionalLong> numbers,
    Optional<TypeName> type,
    Optional<List<String>> owner,
    Optional<List<String>> name) {
  public static final SequenceOptions NONE =
      new SequenceOptions(Map.of(), Optional.empty(), Optional.empty(), Optional.empty());

  /// The options that take a number.
  public enum Option {
    INCREMENT,
    MINVALUE,
    MAXVALUE,
    START,
    RESTART,
    CACHE
  }

  public boolean has(Option option) {
    return numbers.containsKey(option);
  }

  public OptionalLong get(Option option) {
    return numbers.getOrDefault(option, OptionalLong.empty());
  }
}
