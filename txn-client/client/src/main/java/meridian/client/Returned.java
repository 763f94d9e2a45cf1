package meridian.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.program.Program;

/// The values returned by a program.
///
/// @param values the values by name, in the order returned; absent values are omitted
/// @param batch the number of programs, including this one, that ran as one transaction; 0 if this
///   is no longer known or the client ran the program
/// @param sequencer the node that ordered the program, if known
public record Returned(SequencedMap<String, Value> values, int batch, Optional<NodeId> sequencer) {
  public Returned {
    if (!(values instanceof ReturnedValues)) {
      values = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(values));
    }
  }

  /// Creates a result whose sequencer is unknown.
  public Returned(SequencedMap<String, Value> values, int batch) {
    this(values, batch, Optional.empty());
  }

  /// Returns the named value, or empty if it is absent.
  public Optional<Value> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /// Returns the named value as a number, or 0 if it is absent.
  ///
  /// @throws java.util.NoSuchElementException if the value is not a number
  /// @throws IllegalArgumentException if the program has no `return` step with this name
  public long number(String name) {
    if (values instanceof ReturnedValues checked) {
      checked.requireName(name);
    }
    return get(name).map(value -> value.asNumber().orElseThrow()).orElse(0L);
  }

  static Returned of(
      Program program,
      Iterable<meridian.program.ProgramEnd.Returning> returned,
      int batch,
      Optional<NodeId> sequencer) {
    SequencedMap<String, Value> values = new LinkedHashMap<>();
    returned.forEach(one -> one.value().ifPresent(value -> values.put(one.name(), value)));
    return new Returned(new ReturnedValues(values, program.returnedNames()), batch, sequencer);
  }
}
