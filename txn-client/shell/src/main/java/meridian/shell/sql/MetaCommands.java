package meridian.shell.sql;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.backup.csv.CsvOptions;
import meridian.exit.ExitCode;
import meridian.shell.ClusterCommands;
import meridian.shell.RowPrinter;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.dump.SchemaPrinter;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Names;

/// Runs the SQL shell's meta-commands, which begin with a dot as in sqlite3, or with a backslash as
/// in psql.
final class MetaCommands {
  private static final Pattern WORD = Pattern.compile("'((?:[^']|'')*)'|\"([^\"]*)\"|(\\S+)");

  /// The description of a meta-command.
  ///
  /// @param twin the equivalent name in psql
  /// @param usage the name and its arguments
  private record Command(String name, String twin, String usage, String description) {}

  private static final List<Command> ALL =
      List.of(
          new Command(".tables", "\\dt", ".tables", "lists tables and views"),
          new Command(".schema", "\\d", ".schema [NAME]", "shows their definitions"),
          new Command(".mode", "\\f", ".mode [FORMAT]", "prints rows as " + RowOutputMode.names()),
          new Command(
              ".output",
              "\\o",
              ".output [FILE]",
              "writes rows to a file, or to standard output again"),
          new Command(".read", "\\i", ".read FILE", "runs the statements of a file"),
          new Command(
              ".import",
              "\\copy",
              ".import [OPTIONS] FILE TABLE",
              "imports a CSV file into a table"),
          new Command(
              ".dump", "", ".dump [TABLE]", "writes statements that recreate schema and data"),
          new Command(".check", "", ".check [TABLE]", "checks indexes against their tables"),
          new Command(".timer", "\\timing", ".timer [on|off]", "shows how long statements take"),
          new Command(".help", "\\?", ".help", "shows this"),
          new Command(".quit", "\\q", ".quit", "quits"));

  private final SqlShell shell;

  MetaCommands(SqlShell shell) {
    this.shell = shell;
  }

  static boolean isCommand(String line) {
    return line.stripLeading().startsWith(".") || line.stripLeading().startsWith("\\");
  }

  /// All names, for completion.
  static Stream<String> names(ClusterCommands cluster) {
    return Stream.concat(
        ALL.stream().flatMap(command -> Stream.of(command.name(), command.twin())),
        cluster.commands().stream().map(ClusterCommands.Command::name));
  }

  /// @throws ShellError if the command fails
  void run(String line) {
    List<String> words = words(line);
    String given = words.getFirst().toLowerCase(Locale.ROOT);
    List<String> arguments = words.subList(1, words.size());
    if (shell.cluster().commands().stream().anyMatch(command -> command.name().equals(given))) {
      print(shell.cluster().run(given, arguments));
      return;
    }
    String name =
        ALL.stream()
            .filter(command -> command.twin().equals(given))
            .findFirst()
            .map(Command::name)
            .orElse(given);
    switch (name) {
      case ".tables" -> tables();
      case ".schema", "\\d+" -> schema(optional(name, arguments));
      case ".mode" ->
          optional(name, arguments)
              .ifPresentOrElse(
                  format -> shell.setMode(RowOutputMode.of(format)),
                  () -> shell.out().println(shell.mode()));
      case ".output" -> shell.setOutput(optional(name, arguments).map(MetaCommands::path));
      case ".read" -> shell.read(path(required(name, arguments)));
      case ".import" -> importFile(arguments);
      case ".dump" -> shell.dump(optional(name, arguments).map(one -> table(shell.catalog(), one)));
      case ".check" -> check(optional(name, arguments));
      case ".timer" -> timer(optional(name, arguments));
      case ".help", "\\h", "\\help" -> help();
      case ".quit", ".exit", "\\quit" -> shell.quit();
      default ->
          throw new ShellError(
              ExitCode.USAGE, "there is no command " + given + ": .help lists them");
    }
  }

  static List<String> words(String line) {
    var words = new ArrayList<String>();
    for (Matcher word = WORD.matcher(line.strip().replaceFirst(";$", "")); word.find(); ) {
      words.add(
          word.group(1) != null
              ? word.group(1).replace("''", "'")
              : word.group(2) != null ? word.group(2) : word.group(3));
    }
    return words;
  }

  static Path path(String text) {
    return Path.of(
        text.startsWith("~/") ? System.getProperty("user.home") + text.substring(1) : text);
  }

  private static Optional<String> optional(String name, List<String> arguments) {
    if (arguments.size() > 1) {
      throw usage(name);
    }
    return arguments.stream().findFirst();
  }

  private static String required(String name, List<String> arguments) {
    return optional(name, arguments).orElseThrow(() -> usage(name));
  }

  private static ShellError usage(String name) {
    return new ShellError(
        ExitCode.USAGE,
        "use it so: "
            + ALL.stream()
                .filter(command -> command.name().equals(name))
                .map(Command::usage)
                .findFirst()
                .orElse(name));
  }

  private void tables() {
    Catalog catalog = shell.catalog().stored();
    Set<Long> ofColumns =
        catalog.all(TableDefinition.class).stream()
            .flatMap(table -> table.columns().stream())
            .flatMap(column -> column.declared().ownedSequences().stream())
            .collect(Collectors.toSet());
    var rows = new ArrayList<List<String>>();
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      switch (one) {
        case TableDefinition table ->
            rows.add(
                List.of(
                    table.name(),
                    table.isMaterializedView() ? "materialized view" : "table",
                    table.comment()));
        case ViewDefinition view when MaterializedViews.owner(catalog, view).isPresent() -> {}
        case ViewDefinition view -> rows.add(List.of(view.name(), "view", view.comment()));
        case Definition.Sequence sequence -> {
          if (!sequence.isOfColumn() && !ofColumns.contains(sequence.number())) {
            rows.add(List.of(sequence.name(), "sequence", ""));
          }
        }
        case Definition.Unknown unknown ->
            rows.add(List.of(unknown.name(), "?", "of a later release"));
      }
    }
    rows.sort(java.util.Comparator.comparing(List::getFirst));
    if (rows.isEmpty()) {
      shell.out().println("no tables yet: create one with CREATE TABLE");
    } else {
      print(Table.of(List.of("name", "kind", "comment"), rows));
    }
  }

  private void schema(Optional<String> name) {
    BoundCatalog catalog = shell.catalog();
    var printer = new SchemaPrinter(catalog);
    name.map(one -> printer.create(named(catalog, one)))
        .orElseGet(printer::createAll)
        .forEach(sql -> shell.out().println(SchemaPrinter.terminated(sql)));
  }

  /// Finds a relation by an argument. That has lost its quotes, so the name's letter case counts
  /// only if there is such a relation.
  static Definition.Named named(BoundCatalog catalog, String name) {
    return Stream.of(name, name.toLowerCase(Locale.ROOT))
        .flatMap(one -> Stream.of(List.of(one), List.of(one.replace("\"", "").split("\\.", 2))))
        .flatMap(parts -> catalog.names().relation(parts).stream())
        .map(Names.Entry::definition)
        .findFirst()
        .or(() -> catalog.stored().named(name))
        .orElseThrow(
            () ->
                new ShellError(
                    ExitCode.FAILED, "there is no table " + name + ": .tables lists them"));
  }

  static TableDefinition table(BoundCatalog catalog, String name) {
    if (!(named(catalog, name) instanceof TableDefinition table)) {
      throw new ShellError(ExitCode.FAILED, name + " is not a table");
    }
    return table;
  }

  /// Returns the name by which a statement finds the relation that an argument names.
  private String sqlName(String name) {
    BoundCatalog catalog = shell.catalog();
    return catalog.printer().name(named(catalog, name));
  }

  /// Runs `.import FILE TABLE` as in sqlite3, or `\\copy TABLE from 'FILE'` as in psql. With `to`
  /// instead of `from`, it exports.
  private void importFile(List<String> arguments) {
    var words = new ArrayList<>(arguments);
    ImportOptions options = ImportOptions.takeFrom(words);
    if (words.size() == 2) {
      shell.importFile(path(words.getFirst()), words.getLast(), options);
      return;
    }
    if (words.size() < 3 || !words.get(1).matches("(?i)from|to")) {
      throw new ShellError(
          ExitCode.USAGE, usage(".import").getMessage() + "\n" + ImportOptions.HELP);
    }
    CsvOptions csv = CopyOptions.parse(words.subList(3, words.size()), options.csv());
    if (words.get(1).equalsIgnoreCase("from")) {
      shell.importFile(path(words.get(2)), words.getFirst(), options.with(csv));
    } else if (csv.encoding().isEmpty()
        && csv.separator().orElse(',') == ','
        && options.equals(ImportOptions.of(false))) {
      shell.exportFile(path(words.get(2)), sqlName(words.getFirst()));
    } else {
      throw new ShellError(
          ExitCode.USAGE, "\\copy writes only UTF-8 with commas: omit the options");
    }
  }

  private void check(Optional<String> name) {
    BoundCatalog catalog = shell.catalog();
    name.map(one -> List.of(table(catalog, one)))
        .orElseGet(() -> catalog.stored().all(TableDefinition.class))
        .forEach(table -> shell.check(catalog.printer().name(table)));
  }

  private void timer(Optional<String> on) {
    shell.setTiming(
        switch (on.orElse(shell.isTiming() ? "off" : "on")) {
          case "on" -> true;
          case "off" -> false;
          default -> throw usage(".timer");
        });
  }

  private void help() {
    var rows = new ArrayList<List<String>>();
    ALL.forEach(
        command -> rows.add(List.of(command.usage(), command.twin(), command.description())));
    for (ClusterCommands.Command command : shell.cluster().commands()) {
      rows.add(List.of(command.usage(), "", command.description()));
    }
    shell.out().println("Everything else is SQL, up to a semicolon: SELECT 1;");
    print(Table.of(List.of("command", "or", "what it does"), rows));
    shell.out().println(ImportOptions.HELP);
  }

  private void print(Table table) {
    if (table.line().isPresent()) {
      shell.out().println(table.line().get());
      return;
    }
    shell.mode().printer(shell.out(), RowPrinter.columns(table), true).print(table);
  }
}
