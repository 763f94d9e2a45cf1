package meridian.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The clauses that CREATE and ALTER share for functions and procedures.
///
/// @param choices by what each decides, such as `volatility`
public record FunctionOptions(Map<String, String> choices, List<SettingClause> settings) {
  /// @param user the one who runs the statement
  public FunctionSource applyTo(FunctionSource old, String user) {
    if (old.isProcedure()
        && !Set.of("language", "body", "security").containsAll(choices.keySet())) {
      throw new SqlError("42P13", "invalid attribute in procedure definition");
    }
    List<SettingClause> assignments = old.traits().settings();
    for (SettingClause clause : settings) {
      assignments = clause.applyTo(assignments);
    }
    Optional<String> definer =
        choices.containsKey("security")
            ? Optional.of(user).filter(_ -> "SECURITY DEFINER".equals(choices.get("security")))
            : old.traits().definer();
    return new FunctionSource(
        old.parameters(),
        old.result(),
        old.isSql(),
        old.body(),
        choice("volatility").map(FunctionSource.Volatility::valueOf).orElse(old.volatility()),
        choice("strictness").map(words -> !words.startsWith("CALLED")).orElse(old.isStrict()),
        new FunctionSource.Traits(old.isProcedure(), definer, assignments));
  }

  Optional<String> choice(String subject) {
    return Optional.ofNullable(choices.get(subject));
  }
}
