package meridian.program;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import meridian.model.Limits;
import meridian.model.Value;

/// A program with a name and parameters, which a cluster keeps to be called by that name. What a
/// version of it does never changes.
public record Procedure(Signature signature, Program program) {
  private static final int PARAMETERS_MAX = 100;

  /// As names in programs are, so that nothing that is shown needs quotes.
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,62}");

  /// Whether a procedure can have such a name.
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /// One that is not kept yet.
  public static Procedure of(String name, List<Parameter> parameters, Program program) {
    return new Procedure(new Signature(name, 0, parameters), program);
  }

  /// Reads one that is written as text: `pay(from text, amount number) { add from (0 - amount) }`.
  ///
  /// @throws IllegalArgumentException if it is none; the message says where and what is wanted
  public static Procedure parse(String text) {
    return new ProcedureReader(text).procedure();
  }

  public String name() {
    return signature.name();
  }

  /// The same as it is kept.
  public Procedure withVersion(int version) {
    return new Procedure(new Signature(name(), version, signature.parameters()), program);
  }

  /// Whether both do the same when called by the same name.
  public boolean isSameAs(Procedure other) {
    return withVersion(0).equals(other.withVersion(0));
  }

  /// Checks that a call tells it what it wants, and nothing else.
  ///
  /// @throws IllegalArgumentException if not; the message says what to do
  public void check(Map<String, Value> arguments) {
    signature
        .complaintAbout(arguments)
        .ifPresent(
            what -> {
              throw new IllegalArgumentException(what);
            });
  }

  /// Why it cannot be kept, if it cannot.
  ///
  /// @param bytes as long as it is when it is sent
  public Optional<String> complaint(int bytes) {
    if (!isName(name())) {
      return Optional.of(
          "'%s' cannot be a procedure's name: use 1 to 63 letters, digits and '_'"
              .formatted(name()));
    }
    if (program.version() != Program.VERSION || program.steps().isEmpty()) {
      return Optional.of(
          "the procedure %s wants steps, in version %d of the language"
              .formatted(name(), Program.VERSION));
    }
    if (bytes > Limits.PROCEDURE_BYTES_MAX) {
      return Optional.of(
          "the procedure %s has %d bytes, the limit is %d: split it"
              .formatted(name(), bytes, Limits.PROCEDURE_BYTES_MAX));
    }
    return complaintAboutNames();
  }

  private Optional<String> complaintAboutNames() {
    if (signature.parameters().size() > PARAMETERS_MAX) {
      return Optional.of(
          "the procedure %s has more than %d parameters: put some together"
              .formatted(name(), PARAMETERS_MAX));
    }
    Set<String> parameters = new TreeSet<>();
    for (Parameter parameter : signature.parameters()) {
      String name = parameter.name();
      if (!isName(name) || Tokens.isWord(name)) {
        return Optional.of(
            "'%s' cannot be a parameter's name: use letters, digits and '_', and no word of the language"
                .formatted(name));
      }
      if (!parameters.add(name)) {
        return Optional.of("the parameter %s is there twice: rename one".formatted(name));
      }
    }
    Collection<String> unknown = new ProgramSurvey(program).unknown(parameters);
    return unknown.stream()
        .findFirst()
        .map(
            name ->
                "the procedure %s uses '%s', which is no parameter and has no value: correct the name, or add the parameter"
                    .formatted(name(), name));
  }

  /// The procedure as text, which `parse` reads.
  @Override
  public String toString() {
    return withVersion(0).signature + " {\n" + program.toString().indent(2) + "}";
  }
}
