package meridian.cli.ledger;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import meridian.client.MeridianException;
import meridian.exit.ExitCode;
import meridian.ledger.audit.AuditException;
import meridian.ledger.format.Header;
import meridian.ledger.format.InvalidChain;
import meridian.model.ShardId;
import meridian.terminal.FormatOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The output, progress reports and exit codes of all ledger commands.
@Command(
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n")
abstract class LedgerSubcommand implements Callable<Integer> {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  @Spec CommandSpec spec;
  @Mixin FormatOption format = new FormatOption();
  private long reportedNanos = System.nanoTime();

  abstract void run() throws IOException;

  @Override
  public final Integer call() {

    try {
      refuseForeignOptions();
      run();
      return ExitCode.OK;
    } catch (InvalidChain invalid) {
      return fail(ExitCode.FAILED, invalid);
    } catch (AuditException failure) {
      return fail(failure.exitCode(), failure);
    } catch (MeridianException failure) {
      return fail(ExitCode.of(failure), failure);
    } catch (IllegalArgumentException invalid) {
      return fail(ExitCode.USAGE, invalid);
    } catch (NoSuchFileException missing) {
      note("error: no such file or directory: " + missing.getFile());
      return ExitCode.USAGE;
    } catch (IOException | UncheckedIOException failure) {
      note("error: " + failure);
      return ExitCode.IO;
    }
  }

  /// Rejects federation-only options for an ordinary cluster, and the reverse.
  private void refuseForeignOptions() {
    var given = spec.commandLine().getParseResult();
    boolean isFederation = given.hasMatchedOption("--cluster");
    for (String option :
        isFederation
            ? List.of("--pruned", "--accept-signers", "--accept-shards", "--retired")
            : List.of("--note", "--member")) {
      if (given.hasMatchedOption(option)) {
        throw new IllegalArgumentException(
            option
                + (isFederation
                    ? " is not supported in a federation"
                    : " requires a federation's --cluster"));
      }
    }
  }

  private int fail(int code, Exception failure) {
    note("error: " + failure.getMessage());
    return code;
  }

  void note(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }

  void warn(String warning) {
    note("warning: " + warning);
  }

  void reportProgress(Header header) {
    reportProgress(header.shard(), header.height());
  }

  void reportProgress(ShardId shard, long height) {
    if (System.nanoTime() - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
      reportedNanos = System.nanoTime();
      note("at shard " + shard + ", block " + height);
    }
  }

  /// Prints rows that have the same fields.
  void show(List<JsonObject> rows) {
    List<List<String>> table = new ArrayList<>();
    rows.stream().limit(1).forEach(row -> table.add(List.copyOf(row.fieldNames())));
    rows.forEach(row -> table.add(LedgerOutputFields.cells(row)));
    format.print(new JsonArray(rows).encode(), table, spec);
  }

  /// Prints one field on each line.
  void show(JsonObject fields) {
    format.print(
        fields.encode(),
        fields.stream()
            .map(field -> List.of(field.getKey(), LedgerOutputFields.cell(field.getValue())))
            .toList(),
        spec);
  }
}
