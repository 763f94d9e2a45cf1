package meridian.program;

import java.util.List;
import java.util.Set;

/// A one-shot transaction, expressed as code that reads and writes keys. A program is sent in full,
/// ordered with all others that access the same keys, and executed by each replica from its log. It
/// does not fail because of conflicts. The language has no clock, randomness or fractional numbers,
/// so execution is deterministic.
///
/// @param version the language version; the semantics of a version never change
/// @param steps the steps, in execution order
public record Program(int version, List<Step> steps) {
  /// The language version in which applications write programs.
  public static final int VERSION = 1;

  /// The language version of a batched program. It differs from [#VERSION] only in that the program
  /// ends as [ProgramEnd.Strayed] if the batch has no space left for its writes, so that a batch
  /// cannot exhaust a replica's memory (rule Q12).
  public static final int VERSION_IN_BATCHES = 2;

  public Program {
    steps = List.copyOf(steps);
  }

  /// Returns a program with the given steps, in language version [#VERSION].
  public static Program of(Step... steps) {
    return new Program(VERSION, List.of(steps));
  }

  /// Parses a program from source text.
  ///
  /// @throws IllegalArgumentException if the syntax is invalid; the message states the position and
  ///   what was expected
  public static Program parse(String text) {
    return new ProgramParser(text, List.of()).program();
  }

  /// Returns the names in this program's `return` steps, whether or not execution reaches them.
  public Set<String> returnedNames() {
    return new ProgramAnalysis(this).returned();
  }

  /// Returns whether this program contains a [Datum.Tuple].
  public boolean computesTuples() {
    return new ProgramAnalysis(this).computesTuples();
  }

  /// Returns whether this program contains a [Step.Expire].
  public boolean expiresKeys() {
    return new ProgramAnalysis(this).expiresKeys();
  }

  /// Returns an upper bound on the steps of a run, in time proportional to the program's size.
  public int stepsMax() {
    return new ProgramAnalysis(this).stepsMax();
  }

  /// Returns this program as source text that [#parse] accepts.
  @Override
  public String toString() {
    return new ProgramPrinter().print(this);
  }
}
