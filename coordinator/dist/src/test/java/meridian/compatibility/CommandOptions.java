package meridian.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;

/// Checks that every line of a file, such as `admin status --at`, names an option of a command.
/// Hidden options count, since they still work.
final class CommandOptions {
  private CommandOptions() {}

  public static void main(String[] args) throws Exception {
    var factory = Class.forName("meridian.Main").getDeclaredMethod("commandLine", String[].class);
    factory.setAccessible(true);
    var root = (CommandLine) factory.invoke(null, (Object) new String[0]);
    var lines = Files.readAllLines(Path.of(args[0]));
    Checks.check(!lines.isEmpty(), args[0] + " is empty");
    for (String line : lines) {
      if (!accepts(root, List.of(line.split(" ", -1)))) {
        Checks.reportDifference(line);
      }
    }
  }

  private static boolean accepts(CommandLine command, List<String> words) {
    String first = words.getFirst();
    if (words.size() == 1) {
      var spec = command.getCommandSpec();
      return spec.optionsMap().containsKey(first) || spec.negatedOptionsMap().containsKey(first);
    }
    var subcommand = command.getSubcommands().get(first);
    return subcommand != null && accepts(subcommand, words.subList(1, words.size()));
  }
}
