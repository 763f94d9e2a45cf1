package meridian.harness.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.checker.Level;
import meridian.checker.cli.CheckCommand;
import meridian.harness.torture.TortureResult.InvariantStatus;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The result of running `meridian check` on a recorded history.
///
/// @param json the contents of `verdict.json`
record Verdict(InvariantStatus standing, JsonNode json) {
  private static final int HOLDS = 0;
  private static final int VIOLATED = 1;
  private static final int UNKNOWN = 2;

  /// Checks a history, and writes `verdict.json` and `report.html` beside it.
  ///
  /// @throws IOException if the checker cannot read what was recorded
  static Verdict of(Path history, Path folder, List<Level> levels) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--format", "json", "--report"));
    arguments.add(folder.resolve("report.html").toString());
    // Check all levels, but require only the requested ones.
    arguments.addAll(List.of("--expect", levels.getFirst().label(), history.toString()));
    StringWriter said = new StringWriter();
    StringWriter complaints = new StringWriter();
    CommandLine check =
        new CommandLine(new CheckCommand())
            .setOut(new PrintWriter(said))
            .setErr(new PrintWriter(complaints));
    check.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          throw failure;
        });
    int code = check.execute(arguments.toArray(String[]::new));
    if (code != HOLDS && code != VIOLATED && code != UNKNOWN) {
      throw new IOException("the checker exited with code " + code + ": " + complaints);
    }
    Files.writeString(folder.resolve("verdict.json"), said.toString());
    JsonNode json = new ObjectMapper().readTree(said.toString());
    InvariantStatus all = InvariantStatus.HOLDS;
    for (Level level : levels) {
      all = all.and(standing(json.at("/levels/" + level.label()).asString()));
    }
    return new Verdict(all, json);
  }

  private static InvariantStatus standing(String word) {
    return switch (word) {
      case "holds" -> InvariantStatus.HOLDS;
      case "violated" -> InvariantStatus.VIOLATED;
      default -> InvariantStatus.UNKNOWN;
    };
  }

  int transactions() {
    return json.path("transactions").asInt();
  }

  /// The strongest levels that hold.
  List<String> strongest() {
    List<String> names = new ArrayList<>();
    json.path("strongest").forEach(name -> names.add(name.asString()));
    return names;
  }

  String standing(Level level) {
    return json.at("/levels/" + level.label()).asString();
  }

  /// Whether each transaction got the level that it asked for.
  String asked() {
    return json.path("asked").asString();
  }

  /// Why a level is violated.
  String why(Level level) {
    return json.at("/evidence/" + level.label() + "/text").asString();
  }
}
