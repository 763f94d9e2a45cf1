package meridian.program;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Value;

/// Internal: a program with its arguments and footprint, ready to run.
///
/// @param arguments what it is to know by name
public record ProgramCall(
    Program program, SortedMap<String, Value> arguments, Footprint footprint) {
  public ProgramCall {
    arguments = Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
  }

  /// The same with other keys.
  public ProgramCall touching(Footprint other) {
    return new ProgramCall(program, arguments, other);
  }

  /// The same as it goes with others.
  public ProgramCall inBatches() {
    Program other = new Program(Program.VERSION_IN_BATCHES, program.steps());
    return new ProgramCall(other, arguments, footprint);
  }

  /// With the keys that can be told without reading anything. Those that depend on what others hold
  /// are missing: a run strays to them.
  public static ProgramCall of(Program program, Map<String, Value> arguments) {
    SortedMap<String, Value> sorted = new TreeMap<>(arguments);
    return new ProgramCall(program, sorted, new FootprintFinder(sorted).find(program));
  }

  /// No run of it takes more steps, whatever it reads.
  public int stepsMax() {
    FootprintFinder finder = new FootprintFinder(arguments);
    finder.find(program);
    return finder.steps();
  }

  /// Whether the keys that it touches depend on what it reads.
  public boolean mayStray() {
    FootprintFinder finder = new FootprintFinder(arguments);
    finder.find(program);
    return !finder.isComplete();
  }
}
