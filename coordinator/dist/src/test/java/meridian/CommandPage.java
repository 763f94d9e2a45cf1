package meridian;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Renders the help of one top-level command and its subcommands as a page of the manual.
final class CommandPage {
  /// Matches text in backticks, an option, an environment variable, a URL, or a character that has
  /// a meaning in Markdown.
  private static final Pattern MARKUP =
      Pattern.compile(
          "(?<quoted>`[^`]*`)"
              + "|(?<code>(?<![\\w-])--[a-z][a-z0-9-]*|\\$?\\b[A-Z]+(?:_[A-Z0-9]+)+\\b|\\bMERIDIAN_\\*"
              + "|\\b[a-z0-9]+://[^\\s,;)]*[^\\s,;.)])"
              + "|[*<\\[\\\\]");

  private final List<String> blocks = new ArrayList<>();

  private CommandPage() {}

  static String of(CommandSpec command) {
    var page = new CommandPage();
    page.blocks.add("<!-- CommandsPageTest generates this page from the command's help. -->");
    page.add(command, "#");
    page.blocks.add("[All commands](../commands.md)");
    return String.join("\n\n", page.blocks) + "\n";
  }

  private void add(CommandSpec command, String level) {
    var usage = command.usageMessage();
    blocks.add(level + " " + (level.equals("#") ? command.qualifiedName() : name(command)));
    blocks.add(summary(command));
    blocks.add("```\n" + synopsis(command) + "\n```");
    addText(lines(usage.description()).skip(1));
    addTable("Argument", "Description", arguments(command));
    addTable("Option", "Description", visibleOptions(command).map(CommandPage::row));
    addTable(
        "Exit code",
        "Meaning",
        usage.exitCodeList().entrySet().stream()
            .map(code -> row(code.getKey().strip(), prose(code.getValue().formatted()))));
    if (usage.footer().length > 0) {
      addText(lines(usage.footerHeading()));
      addText(lines(usage.footer()));
    }
    List<CommandSpec> children = children(command);
    addTable(
        "Subcommand",
        "Description",
        children.stream()
            .map(child -> row(link(child, "#" + name(child).replace(' ', '-')), summary(child))));
    children.forEach(child -> add(child, level + "#"));
  }

  /// Adds help text, in which indented lines are examples and the others are prose.
  private void addText(Stream<String> lines) {
    var block = new ArrayList<String>();
    for (String line : Stream.concat(lines, Stream.of("")).toList()) {
      boolean isExample = line.startsWith(" ");
      if (!block.isEmpty() && (line.isBlank() || isExample != block.getLast().startsWith(" "))) {
        blocks.add(String.join("\n", block));
        block.clear();
      }
      if (!line.isBlank()) {
        block.add(isExample ? "    " + line.replaceFirst("^ {1,2}", "") : prose(line));
      }
    }
  }

  private void addTable(String first, String second, Stream<String> rows) {
    String body = rows.collect(Collectors.joining("\n"));
    if (!body.isEmpty()) {
      blocks.add(row(first, second) + "\n|---|---|\n" + body);
    }
  }

  private static String synopsis(CommandSpec command) {
    var words = new ArrayList<>(List.of(command.qualifiedName()));
    visibleOptions(command)
        .filter(CommandPage::isRequired)
        .map(CommandPage::usage)
        .forEach(words::add);
    if (visibleOptions(command).anyMatch(option -> !isRequired(option))) {
      words.add("[OPTIONS]");
    }
    visibleArguments(command).map(CommandPage::usage).forEach(words::add);
    if (!children(command).isEmpty()) {
      words.add("[SUBCOMMAND]");
    }
    return String.join(" ", words);
  }

  /// An option of a group is required only if the group is used.
  private static boolean isRequired(OptionSpec option) {
    return option.required() && option.group() == null;
  }

  private static Stream<String> arguments(CommandSpec command) {
    return visibleArguments(command)
        .map(argument -> row("`" + argument.paramLabel() + "`", description(argument)));
  }

  private static String row(OptionSpec option) {
    String shortName = option.names().length > 1 ? "`" + option.shortestName() + "`, " : "";
    return row(shortName + "`" + usage(option) + "`", description(option));
  }

  static String row(String... cells) {
    return Stream.of(cells)
        .map(cell -> cell.replace("|", "\\|").replaceAll("\\s+", " ").strip())
        .collect(Collectors.joining(" | ", "| ", " |"));
  }

  private static String usage(OptionSpec option) {
    String name = option.longestName();
    if (option.negatable()) {
      name = name.replaceFirst("^--(no-)?", "--[no-]");
    }
    if (option.arity().max() == 0) {
      return name;
    }
    String value = option.paramLabel() + (option.splitRegex().equals(",") ? ",..." : "");
    return option.arity().min() == 0 ? name + "[=" + value + "]" : name + " " + value;
  }

  private static String usage(PositionalParamSpec argument) {
    String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    return argument.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static String description(ArgSpec argument) {
    return Stream.of(argument.description())
        .flatMap(String::lines)
        .map(CommandPage::prose)
        .collect(Collectors.joining("<br>"));
  }

  static Stream<OptionSpec> visibleOptions(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp());
  }

  static Stream<PositionalParamSpec> visibleArguments(CommandSpec command) {
    return command.positionalParameters().stream().filter(argument -> !argument.hidden());
  }

  static List<CommandSpec> children(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden())
        .toList();
  }

  static String link(CommandSpec command, String target) {
    return "[`%s`](%s)".formatted(name(command), target);
  }

  /// The first line of a command's description, which also stands in its parent's help.
  static String summary(CommandSpec command) {
    return prose(lines(command.usageMessage().description()).findFirst().orElseThrow());
  }

  /// Picocli treats help texts as format strings.
  private static Stream<String> lines(String... help) {
    return String.join("%n", help).formatted().lines();
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("meridian ".length());
  }

  private static String prose(String help) {
    return MARKUP
        .matcher(Help.Ansi.OFF.string(help))
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    found.group("quoted") != null
                        ? found.group()
                        : found.group("code") != null
                            ? "`" + found.group() + "`"
                            : "\\" + found.group()));
  }
}
