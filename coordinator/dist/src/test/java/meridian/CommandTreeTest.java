package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.bench.DataOptions;
import meridian.config.ConfigSection;
import meridian.exit.ExitCode;
import meridian.model.RegionId;
import meridian.runtime.RegionMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/// Checks the conventions that all commands share.
class CommandTreeTest {
  private static final CommandLine ROOT = Main.commandLine();

  /// Recognizes a duration by an option's name, label or description, whatever its type.
  private static final Pattern DURATION =
      Pattern.compile(
          "(?i)\\b(seconds|millis|milliseconds|minutes|hours|days|duration|timeout|interval|lifetime|(how|this) long|time limit|\\d+(ms|s|m|h|d))\\b");

  /// Options that only mention a duration.
  private static final Set<String> OTHERS =
      Set.of("server --clock-fault", "changes --rotate", "torture --transactions");

  /// The parsers of the options whose values picocli passes on as text.
  private static final Map<String, Function<String, Duration>> PARSED_LATER =
      Map.of(
          "--slow-transaction", text -> Duration.of(ConfigSection.micros(text), ChronoUnit.MICROS),
          "--retention",
              text ->
                  DataOptions.combine(List.of(false), List.of(text), List.of(1L))
                      .getFirst()
                      .versionRetention(),
          "--rtt",
              text ->
                  Duration.of(
                      RegionMatrix.load()
                          .with("iowa-oregon=" + text)
                          .rttMicros(new RegionId("iowa"), new RegionId("oregon")),
                      ChronoUnit.MICROS));

  @Test
  void aRemovedOptionNamesItsUpgradeStep() {
    for (String command : List.of("gateway", "server", "coordinator", "dev")) {
      var err = new StringWriter();
      String[] words = {command, "--postgres-conventions"};
      assertEquals(
          ExitCode.USAGE,
          Main.commandLine(words).setErr(new PrintWriter(err, true)).execute(words));
      assertTrue(err.toString().contains("so remove this option"), err::toString);
    }
  }

  @Test
  void aRemovedCommandNamesItsUpgradeStep() {
    var err = new StringWriter();
    String[] words = {"offline", "downgrade", "--data", "n1"};
    assertEquals(
        ExitCode.USAGE, Main.commandLine(words).setErr(new PrintWriter(err, true)).execute(words));
    assertTrue(err.toString().contains("remove this command"), err::toString);
  }

  @Test
  void everyDurationOptionAcceptsAUnit() throws Exception {
    List<OptionSpec> durations = options(ROOT).filter(CommandTreeTest::isDuration).toList();
    assertTrue(durations.size() > 40, "found only " + durations.size());
    assertEquals(
        List.of(),
        durations.stream()
            .filter(
                option ->
                    option.converters().length == 0
                        && !PARSED_LATER.containsKey(option.longestName()))
            .map(CommandTreeTest::name)
            .toList(),
        "these need a DurationConverter");
    for (OptionSpec option : durations) {
      Object parsed =
          option.converters().length > 0
              ? option.converters()[0].convert("10s")
              : PARSED_LATER.get(option.longestName()).apply("10s");
      assertEquals(Duration.ofSeconds(10), parsed, name(option));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "shell --timeout, 3, PT3S",
    "sql --timeout, 3, PT3S",
    "ledger export --wait, 0, PT0S",
    "dev --clock-bound, 5, PT0.005S",
    "cert user --days, 2, P2D",
    "bench --seconds, 0.5, PT0.5S",
    "soak --minutes, 1.75, PT105S",
    "soak --warm-up, 70, PT70S",
    "torture --minutes, 2, PT2M",
    "simulate --minutes, 2, PT2M",
    "explore --minutes, 2, PT2M"
  })
  void aBareNumberKeepsItsReleasedUnit(String option, String number, Duration expected)
      throws Exception {
    assertEquals(expected, convert(option, number));
  }

  @Test
  void malformedAndOversizedDurationsAreUsageErrors() {
    for (String text : List.of("", "soon", "NaN", "1.5s", "1e99", "999999999d")) {
      assertThrows(TypeConversionException.class, () -> convert("shell --timeout", text), text);
    }
  }

  @Test
  void theHelpListsEveryCommandOnceUnderItsTask() {
    String help = ROOT.getUsageMessage(CommandLine.Help.Ansi.OFF);
    for (String command : ROOT.getSubcommands().keySet()) {
      assertEquals(
          1, help.lines().filter(line -> line.startsWith("  " + command + " ")).count(), command);
    }
    assertTrue(help.contains("Back up and move data:\n  backup "), help);
  }

  @Test
  void theHelpPrintsEveryExampleOnOneLine() {
    int longExamples = 0;
    for (CommandLine command : commands(ROOT).toList()) {
      List<String> help = command.getUsageMessage(CommandLine.Help.Ansi.OFF).lines().toList();
      for (String text : command.getCommandSpec().usageMessage().footer()) {
        for (String example : text.formatted().lines().toList()) {
          assertTrue(help.contains(example), example);
          longExamples += example.length() > command.getUsageHelpWidth() ? 1 : 0;
        }
      }
    }
    assertTrue(longExamples > 0, "no example is long enough to be wrapped");
  }

  private static Object convert(String name, String text) throws Exception {
    return options(ROOT)
        .filter(option -> name(option).equals(name))
        .findFirst()
        .orElseThrow()
        .converters()[0]
        .convert(text);
  }

  private static boolean isDuration(OptionSpec option) {
    String text =
        option.longestName()
            + " "
            + option.paramLabel()
            + " "
            + String.join(" ", option.description());
    return List.of(option.auxiliaryTypes()).contains(Duration.class)
        || (option.arity().max() > 0
            && DURATION.matcher(text).find()
            && !OTHERS.contains(name(option)));
  }

  private static String name(OptionSpec option) {
    return option.command().qualifiedName().replaceFirst("meridian ", "")
        + " "
        + option.longestName();
  }

  private static Stream<OptionSpec> options(CommandLine command) {
    return commands(command).flatMap(each -> each.getCommandSpec().options().stream());
  }

  private static Stream<CommandLine> commands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(CommandTreeTest::commands));
  }
}
