package meridian.program;

import java.util.List;
import java.util.Set;

/// A one-shot transaction: some code over keys, which is sent whole, put in order with all others
/// that want the same keys, and run by each replica from its log. Nobody's conflict makes it fail.
/// It knows no clock, no chance and no fractions, so that it does the same wherever it runs.
///
/// @param version of the language; what a version means never changes
public record Program(int version, List<Step> steps) {
  /// The version of the language that people write.
  public static final int VERSION = 1;

  /// The same for a program that goes with others: it strays if they have left no room for what it
  /// writes (rule Q12).
  public static final int VERSION_IN_BATCHES = 2;

  public Program {
    steps = List.copyOf(steps);
  }

  public static Program of(Step... steps) {
    return new Program(VERSION, List.of(steps));
  }

  /// Reads a program that is written as text.
  ///
  /// @throws IllegalArgumentException if it is none; the message says where and what is wanted
  public static Program parse(String text) {
    return new ProgramReader(text, List.of()).program();
  }

  /// The names of its `return` steps, whether or not a run reaches them.
  public Set<String> returnedNames() {
    return new ProgramSurvey(this).returned();
  }

  /// Whether it contains a [Datum.Tuple], which release 0.1.0 cannot read.
  public boolean computesTuples() {
    return new ProgramSurvey(this).computesTuples();
  }

  /// The program as text, which `parse` reads.
  @Override
  public String toString() {
    return new ProgramPrinter().print(this);
  }
}
