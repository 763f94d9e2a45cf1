package meridian.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.program.Program;

/// What a program has returned.
///
/// @param values by name, in the order in which it returned them; without those that had no value
/// @param batch how many programs were run as one transaction with it, itself included; 0 where
///   nobody remembers, or it was run by the client
/// @param sequencer the node that put it in order, if that is known
public record Returned(SequencedMap<String, Value> values, int batch, Optional<NodeId> sequencer) {
  public Returned {
    if (!(values instanceof ReturnedValues)) {
      values = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(values));
    }
  }

  /// By a sequencer that is not known.
  public Returned(SequencedMap<String, Value> values, int batch) {
    this(values, batch, Optional.empty());
  }

  /// One of the values.
  public Optional<Value> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /// One of the values as a number; no value counts as 0.
  ///
  /// @throws java.util.NoSuchElementException if it is no number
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
