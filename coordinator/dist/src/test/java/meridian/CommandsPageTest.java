package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import meridian.tidy.GeneratedPage;
import meridian.tidy.Sources;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/// Generates the command reference from picocli's model: an index, and a page for each command.
class CommandsPageTest {
  private static final String PAGES = "docs/reference/commands";
  private static final CommandSpec ROOT = Main.commandLine().getCommandSpec();

  @Test
  void theIndexListsEveryCommandByTask() throws IOException {
    var table = new StringBuilder("| Task | Command | Description |\n|---|---|---|\n");
    for (CommandGroup group : Main.groups()) {
      for (Class<?> type : group.commands()) {
        String name = type.getAnnotation(Command.class).name();
        CommandSpec command = ROOT.subcommands().get(name).getCommandSpec();
        table
            .append(
                CommandPage.row(
                    type == group.commands().getFirst() ? group.heading() : "",
                    CommandPage.link(command, "commands/" + name + ".md"),
                    CommandPage.summary(command)))
            .append('\n');
      }
    }
    GeneratedPage.check(PAGES + ".md", "commands", table.toString());
  }

  @Test
  void everyCommandHasItsHelpAsAPage() throws IOException {
    List<CommandSpec> commands = CommandPage.children(ROOT);
    for (CommandSpec command : commands) {
      GeneratedPage.checkWhole(PAGES + "/" + command.name() + ".md", CommandPage.of(command));
    }
    try (var pages = Files.list(Sources.root().resolve(PAGES))) {
      assertEquals(
          commands.stream().map(command -> command.name() + ".md").sorted().toList(),
          pages.map(page -> page.getFileName().toString()).sorted().toList(),
          "delete the page of a command that no longer exists");
    }
  }

  @Test
  void everyArgumentAndOptionIsDescribed() {
    assertEquals(List.of(), undescribed(ROOT).toList());
  }

  private static Stream<String> undescribed(CommandSpec command) {
    return Stream.concat(
        Stream.concat(CommandPage.visibleArguments(command), CommandPage.visibleOptions(command))
            .filter(argument -> String.join("", argument.description()).isBlank())
            .map(argument -> command.qualifiedName() + ": " + argument),
        CommandPage.children(command).stream().flatMap(CommandsPageTest::undescribed));
  }
}
