package meridian;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.backup.cli.BackupCommand;
import meridian.backup.cli.ChangesCommand;
import meridian.backup.cli.ExportCommand;
import meridian.backup.cli.ImportCommand;
import meridian.backup.cli.RestoreCommand;
import meridian.cli.CertCommand;
import meridian.cli.CoordinatorCommand;
import meridian.cli.GatewayCommand;
import meridian.cli.ServerCommand;
import meridian.cli.admin.AdminCommand;
import meridian.cli.admin.InitClusterCommand;
import meridian.cli.admin.InitUsersCommand;
import meridian.cli.admin.OfflineCommand;
import meridian.cli.federation.FederationCommand;
import meridian.cli.learner.LearnerCommand;
import meridian.cli.ledger.LedgerCommand;
import meridian.client.Version;
import meridian.config.RemovedKeys;
import meridian.dev.DevCommand;
import meridian.shell.AnsiStyle;
import meridian.shell.ShellCommand;
import meridian.shell.sql.SqlCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian`: the root command.
///
/// Exits with 0 on success, 64 on a usage error, and 74 if its output could not be written. Each
/// subcommand documents its other exit codes.
@Command(
    name = "meridian",
    description = "A sharded, geo-distributed, transactional key-value store.",
    footer = "%nDurations take a unit, such as 500ms, 10s, 5m, 2h or 7d.",
    mixinStandardHelpOptions = true,
    versionProvider = Main.ReleaseVersion.class,
    exitCodeOnInvalidInput = Main.USAGE)
public final class Main implements Runnable {
  /// The exit code of a usage error (`EX_USAGE` of sysexits).
  public static final int USAGE = 64;

  /// The class names of commands in modules that depend on this one. A release includes all of
  /// them.
  private static final List<String> TOOLS =
      List.of(
          "meridian.bench.cli.BenchCommand",
          "meridian.simulate.SimulateCommand",
          "meridian.simulate.explore.ExploreCommand",
          "meridian.checker.cli.CheckCommand",
          "meridian.checker.cli.VerifyCertificateCommand",
          "meridian.harness.torture.TortureCommand",
          "meridian.harness.soak.SoakCommand");

  @Spec private CommandSpec spec;

  public static void main(String[] args) {
    ArgumentEncodingCheck.ofThisProcess(args)
        .errorMessage()
        .ifPresent(
            complaint -> {
              System.err.println("meridian: " + withoutJdbcUrls(complaint, args));
              System.exit(USAGE);
            });
    if (!AnsiStyle.isWanted(System.getenv())) {
      System.setProperty("picocli.ansi", "false"); // picocli itself honors only NO_COLOR
    }
    CheckedStdout output = CheckedStdout.standard();
    PrintWriter out = new PrintWriter(System.out, true, System.out.charset());
    int code = commandLine(args).setOut(out).execute(args);
    out.flush();
    output.errorMessage().ifPresent(complaint -> System.err.println("meridian: " + complaint));
    System.exit(output.exitCode(code));
  }

  /// Builds the parser for the subcommand that the arguments name, or else for all subcommands.
  /// Loading the options of all would take a quarter of the shell's startup time.
  static CommandLine commandLine(String... args) {
    List<CommandGroup> groups = groups();
    List<Class<?>> all = groups.stream().flatMap(group -> group.commands().stream()).toList();
    List<Class<?>> named =
        all.stream()
            .filter(
                command ->
                    args.length > 0 && command.getAnnotation(Command.class).name().equals(args[0]))
            .toList();
    CommandLine line = new CommandLine(new Main());
    (named.isEmpty() ? all : named).forEach(line::addSubcommand);
    disableFooterWrapping(line);
    CommandGroup.listInHelp(line, groups);
    return line.setParameterExceptionHandler(Main::refuse);
  }

  /// A footer holds examples, and a wrapped example cannot be pasted into a shell.
  private static void disableFooterWrapping(CommandLine root) {
    var sections = root.getHelpSectionMap();
    sections.put(
        UsageMessageSpec.SECTION_KEY_FOOTER,
        help ->
            Stream.of(help.commandSpec().usageMessage().footer())
                .map(text -> (text + "%n").formatted())
                .collect(Collectors.joining()));
    root.setHelpSectionMap(sections); // copies the sections to every subcommand
  }

  static List<CommandGroup> groups() {
    return List.of(
        CommandGroup.of(
            "Develop and query", DevCommand.class, ShellCommand.class, SqlCommand.class),
        CommandGroup.of(
            "Run a cluster",
            ServerCommand.class,
            InitClusterCommand.class,
            CoordinatorCommand.class,
            GatewayCommand.class,
            StartupCacheCommand.class),
        CommandGroup.of(
            "Administer and secure",
            AdminCommand.class,
            CertCommand.class,
            InitUsersCommand.class,
            OfflineCommand.class),
        CommandGroup.of(
            "Back up and move data",
            BackupCommand.class,
            RestoreCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            ChangesCommand.class),
        CommandGroup.of(
            "Audit and federate",
            LedgerCommand.class,
            LearnerCommand.class,
            FederationCommand.class),
        new CommandGroup("Test and measure", TOOLS.stream().flatMap(Main::load).toList()));
  }

  private static Stream<Class<?>> load(String tool) {
    try {
      return Stream.of(Class.forName(tool, false, Main.class.getClassLoader()));
    } catch (ClassNotFoundException notInstalled) {
      return Stream.empty();
    }
  }

  /// Prints a usage error and a pointer to `--help`. The full help would scroll the error off the
  /// screen.
  private static int refuse(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(withoutJdbcUrls(String.valueOf(wrong.getMessage()), args));
    List<String> steps = upgradeSteps(wrong);
    if (!steps.isEmpty()) {
      steps.forEach(err::println);
    } else if (command.getParent() == null && args.length > 0 && isOnlyOfAdmin(args[0], command)) {
      err.println("Did you mean: meridian admin " + args[0] + "?");
    } else {
      CommandLine.UnmatchedArgumentException.printSuggestions(wrong, err);
    }
    err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
    err.flush();
    return USAGE;
  }

  /// Gives the upgrade step for each option or command that has been removed.
  private static List<String> upgradeSteps(ParameterException wrong) {
    return wrong instanceof CommandLine.UnmatchedArgumentException unknown
        ? unknown.getUnmatched().stream()
            .map(argument -> argument.split("=", 2)[0])
            .flatMap(
                option ->
                    RemovedKeys.upgradeStepOfArgument(option)
                        .map(step -> option + ": " + step)
                        .stream())
            .toList()
        : List.of();
  }

  private static boolean isOnlyOfAdmin(String name, CommandLine root) {
    CommandLine admin = root.getSubcommands().get("admin");
    return admin != null
        && admin.getSubcommands().containsKey(name)
        && !root.getSubcommands().containsKey(name);
  }

  /// Redacts JDBC URLs: an error message quotes a misplaced argument, and a URL can contain a
  /// password.
  private static String withoutJdbcUrls(String message, String[] args) {
    return Stream.of(args)
        .filter(argument -> argument.matches("(?s).*jdbc:.*[=@].*"))
        .map(argument -> argument.substring(argument.indexOf("jdbc:")))
        .sorted(Comparator.comparingInt(String::length).reversed())
        .reduce(message, (text, url) -> text.replace(url, "jdbc:..."));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Which command?");
  }

  /// Prints the version that the build put into `version.properties`.
  static final class ReleaseVersion implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"meridian " + Version.CURRENT};
    }
  }
}
