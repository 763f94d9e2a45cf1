package meridian.checker.cli;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import meridian.checker.Anomalies;
import meridian.checker.BadHistory;
import meridian.checker.Checker;
import meridian.checker.History;
import meridian.checker.Level;
import meridian.checker.Options;
import meridian.checker.Report;
import meridian.checker.Verdict;
import meridian.checker.certificate.Certificate;
import meridian.checker.format.Json;
import meridian.checker.format.Recording;
import meridian.checker.generate.Generator;
import meridian.checker.generate.Kind;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The `check` command: decides which isolation levels recorded histories satisfy.
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = CheckerExitCodes.USAGE,
    description = "Decides which isolation levels a history satisfies, and proves it.",
    footer = {
      "",
      "Without --level or --expect, a Jepsen register history is checked only for",
      "strict-serializable (linearizability).",
      "",
      "Exit code: 0 every required level holds, 1 violated, 2 unknown, 3 bad input,",
      "4 the second opinion differs, 64 usage error, 70 out of memory or internal",
      "error, 74 a report or the output could not be written."
    })
public final class CheckCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "HISTORY",
      description = "History files in any supported format; - reads standard input.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--level",
      paramLabel = "LEVEL",
      description = "A level to check, or `asked` for each transaction's own level (default: all).")
  private List<String> levels = new ArrayList<>();

  @Option(
      names = "--expect",
      paramLabel = "LEVEL",
      description = "Check all levels and require this one, or `asked` (default: serializable).")
  private Optional<String> expect = Optional.empty();

  @Option(
      names = "--format",
      paramLabel = "text|json",
      description = "The output format: text or json (default: ${DEFAULT-VALUE}).")
  private String format = "text";

  @Option(names = "--certificate", paramLabel = "FILE", description = "Write the proofs to FILE.")
  private @Nullable Path certificate;

  @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML report to FILE.")
  private @Nullable Path html;

  @Option(names = "--explain", paramLabel = "LEVEL", description = "Print a level's definition.")
  private @Nullable String explain;

  @Option(
      names = "--no-internal-reads",
      description = "Do not require transactions to read their own writes.")
  private boolean noInternalReads;

  @Option(
      names = "--initial",
      paramLabel = "VALUE",
      description =
          "The value that registers have before their first write. A read that finds no"
              + " value is accepted too.")
  private @Nullable Long initial;

  @Option(
      names = "--budget",
      paramLabel = "N",
      description = "Search effort before the verdict is unknown (default: ${DEFAULT-VALUE}).")
  private long budget = Options.DEFAULT_BUDGET;

  @Option(
      names = "--progress",
      description = "Report progress on standard error (always on for a terminal).")
  private boolean progress;

  @Option(names = "--second-opinion", description = "Also run the dependency-graph checker.")
  private boolean secondOpinion;

  @Option(names = "--self-test", description = "Inject each anomaly and show that it is found.")
  private boolean selfTest;

  @Option(
      names = "--generate",
      paramLabel = "KIND",
      description =
          "Print a generated history of this kind instead of checking one. An unknown"
              + " KIND lists the valid ones.")
  private @Nullable String generate;

  @Option(
      names = "--txns",
      paramLabel = "N",
      description = "Number of transactions to generate (default: ${DEFAULT-VALUE}).")
  private int transactions = 1000;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed for --generate (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--sessions",
      paramLabel = "N",
      description = "Sessions in the generated history.")
  private Optional<Integer> sessions = Optional.empty();

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "Operations in each generated transaction.")
  private Optional<Integer> operations = Optional.empty();

  @Option(names = "--keys", paramLabel = "N", description = "Keys in the generated history.")
  private Optional<Integer> keys = Optional.empty();

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "Percentage of generated operations that are reads.")
  private Optional<Integer> reads = Optional.empty();

  private final HtmlPage page = new HtmlPage();

  @Override
  public Integer call() {
    var command = spec.commandLine();
    return CommandErrorHandler.run(command.getOut(), command.getErr(), () -> run(command.getOut()));
  }

  private int run(PrintWriter out) throws IOException {
    if (explain != null) {
      return explain(level(explain), out);
    }
    if (generate != null) {
      return generate(generate, out);
    }
    if (selfTest) {
      return SelfTest.run(out);
    }
    if (files.isEmpty()) {
      throw usageError("no history given");
    }
    if (!format.equals("text") && !format.equals("json")) {
      throw usageError("--format must be text or json");
    }
    if (!levels.isEmpty()) {
      expect.ifPresent(levels::add);
    }
    var asked = asked();
    if (certificate != null && files.size() > 1) {
      throw usageError("--certificate requires exactly one history");
    }
    CommandErrorHandler.requireWritable(certificate);
    CommandErrorHandler.requireWritable(html);
    var must =
        levels.isEmpty()
            ? new TreeSet<>(List.of(nameOf(expect.orElse("serializable"))))
            : namesOf(levels);
    var codes = new ArrayList<Integer>();
    for (var file : files) {
      codes.add(check(file, asked, must, out));
    }
    if (html != null) {
      writePrivately(html, page.text());
    }
    return CheckerExitCodes.worstOf(codes);
  }

  private int check(Path file, EnumSet<Level> asked, SortedSet<String> must, PrintWriter out)
      throws IOException {
    long start = System.nanoTime();
    History history;
    Recording recording;
    try (var line = new ProgressLine(spec.commandLine().getErr(), progress)) {
      line.at("reading " + file);
      recording = Recording.read(file);
      history = initial == null ? recording.history() : recording.history().startingAt(initial);
    } catch (BadHistory | IOException e) {
      spec.commandLine().getErr().println(why(e, file));
      return CheckerExitCodes.BAD_INPUT;
    }

    // Jepsen register tests default to strict serializability: they test linearizability, and plain
    // serializability would allow stale reads.
    boolean linearizability =
        levels.isEmpty()
            && expect.isEmpty()
            && recording.format().equals(Recording.JEPSEN_REGISTER);
    var checked = linearizability ? EnumSet.of(Level.STRICT_SERIALIZABLE) : asked;
    var required = linearizability ? namesOf(List.of(Level.STRICT_SERIALIZABLE.label())) : must;
    Report report;
    try (var line = new ProgressLine(spec.commandLine().getErr(), progress)) {
      report = Checker.check(history, new Options(checked, !noInternalReads, budget), line);
    } catch (BadHistory e) {
      spec.commandLine().getErr().println(file + ": " + e.getMessage());
      return CheckerExitCodes.BAD_INPUT;
    }
    if (history.committed() == 0) {
      report = report.undecided("no transaction committed");
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    var opinion =
        secondOpinion
            ? Optional.of(ClojureCrossCheck.on(report))
            : Optional.<ClojureCrossCheck>empty();
    var anomalies = Anomalies.of(report);
    if (format.equals("json")) {
      out.println(Json.text(JsonReport.of(file, recording, report, anomalies, seconds, opinion)));
    } else {
      TextReport.print(file, recording, report, anomalies, seconds, opinion, out);
    }
    out.flush();
    if (certificate != null) {
      writePrivately(certificate, Json.text(Certificate.of(report)));
    }
    if (html != null) {
      page.add(file.toString(), recording.format(), report, anomalies);
    }
    boolean disagrees = opinion.isPresent() && opinion.get().disagrees();
    return disagrees ? CheckerExitCodes.DISAGREEMENT : exit(file, report, required);
  }

  private static String why(Exception e, Path file) {
    return switch (e) {
      case NoSuchFileException _ -> file + ": no such file";
      case AccessDeniedException _ -> file + ": permission denied";
      case IOException _ -> file + ": " + e;
      default -> String.valueOf(e.getMessage());
    };
  }

  /// Returns the exit code for the worst verdict among the required levels.
  private int exit(Path file, Report report, SortedSet<String> must) {
    if (must.contains(Certificate.ASKED) && report.asked().isEmpty()) {
      var err = spec.commandLine().getErr();
      err.println(file + ": no transaction specifies an isolation level");
      err.flush();
    }
    int worst = CheckerExitCodes.HOLDS;
    for (var name : must) {
      var verdict =
          name.equals(Certificate.ASKED)
              ? report.asked().orElse(new Verdict.Unknown("no transaction names a level"))
              : report.verdict(Level.named(name).orElseThrow());
      worst =
          switch (verdict) {
            case Verdict.Holds _ -> worst;
            case Verdict.Violated _ -> CheckerExitCodes.VIOLATED;
            case Verdict.Unknown _ ->
                worst == CheckerExitCodes.VIOLATED ? worst : CheckerExitCodes.UNKNOWN;
          };
    }
    return worst;
  }

  private EnumSet<Level> asked() {
    if (levels.isEmpty()) {
      return EnumSet.allOf(Level.class);
    }
    var asked = EnumSet.noneOf(Level.class);
    for (var name : levels) {
      if (!name.equals(Certificate.ASKED)) {
        asked.add(level(name));
      }
    }
    return asked;
  }

  private SortedSet<String> namesOf(List<String> given) {
    var names = new TreeSet<String>();
    given.forEach(name -> names.add(nameOf(name)));
    return names;
  }

  private String nameOf(String given) {
    return given.equals(Certificate.ASKED) ? given : level(given).label();
  }

  private Level level(String name) {
    return Level.named(name)
        .orElseThrow(
            () ->
                usageError(
                    Level.ofOthers(name)
                        .orElse("unknown level " + name + "; valid levels: " + Level.labels())));
  }

  private static int explain(Level level, PrintWriter out) {
    out.println(level.label());
    out.println("  " + level.definition());
    out.println("  Source: " + level.source());
    if (!level.covers().isEmpty()) {
      out.println(
          "  Implies: "
              + String.join(", ", level.covers().stream().map(Level::label).sorted().toList()));
    }
    return CheckerExitCodes.HOLDS;
  }

  private int generate(String name, PrintWriter out) throws IOException {
    var kinds = java.util.Arrays.stream(Kind.values());
    var kind =
        Kind.named(name)
            .orElseThrow(
                () ->
                    usageError(
                        "unknown kind "
                            + name
                            + "; valid kinds: "
                            + String.join(
                                ", ",
                                kinds
                                    .map(k -> k.label() + " (" + k.description() + ")")
                                    .toList())));
    try (var buffered = new BufferedWriter(out, 1 << 16)) {
      var usual = Generator.Settings.of(kind, transactions, seed);
      Generator.generate(usual.with(sessions, operations, keys, reads), buffered);
    }
    return CheckerExitCodes.HOLDS;
  }

  private CommandLine.ParameterException usageError(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }

  /// Reports quote the keys and values of a history, so a new one is readable only by its owner.
  private static void writePrivately(Path file, String text) throws IOException {
    if (Files.notExists(file)
        && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Files.writeString(file, text);
  }
}
