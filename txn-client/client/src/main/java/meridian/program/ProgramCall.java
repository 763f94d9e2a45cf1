package meridian.program;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.Value;

/// Internal: a program with its arguments and footprint, ready to run.
///
/// @param arguments the argument values by name
public record ProgramCall(
    Program program, SortedMap<String, Value> arguments, Footprint footprint) {
  public ProgramCall {
    arguments = Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
  }

  /// Returns a copy with the given footprint.
  public ProgramCall touching(Footprint other) {
    return new ProgramCall(program, arguments, other);
  }

  /// Returns a copy with the language version for batches.
  public ProgramCall inBatches() {
    Program other = new Program(Program.VERSION_IN_BATCHES, program.steps());
    return new ProgramCall(other, arguments, footprint);
  }

  /// Creates a call whose footprint has the statically known keys. Keys computed from stored values
  /// are missing, and a run reports them as undeclared.
  public static ProgramCall of(Program program, Map<String, Value> arguments) {
    SortedMap<String, Value> sorted = new TreeMap<>(arguments);
    return new ProgramCall(program, sorted, new FootprintFinder(sorted).find(program));
  }

  /// Returns an upper bound on the steps of a run, for any inputs.
  public int stepsMax() {
    FootprintFinder finder = new FootprintFinder(arguments);
    finder.find(program);
    return finder.steps();
  }

  /// Returns the keys that the program may delete, and to which no run can give a value.
  public Set<Key> onlyDeleted() {
    FootprintFinder finder = new FootprintFinder(arguments);
    finder.find(program);
    return finder.onlyDeleted();
  }

  /// Whether the program may access undeclared keys, because its keys depend on the values that it
  /// reads.
  public boolean mayStray() {
    FootprintFinder finder = new FootprintFinder(arguments);
    finder.find(program);
    return !finder.isComplete();
  }
}
