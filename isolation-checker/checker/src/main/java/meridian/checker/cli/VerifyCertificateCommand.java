package meridian.checker.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import meridian.checker.BadHistory;
import meridian.checker.format.Recording;
import meridian.checker.verifier.Verifier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The `verify-certificate` command: independently verifies the proofs that `check` wrote.
@Command(
    name = "verify-certificate",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = CheckerExitCodes.USAGE,
    description = "Verifies a certificate against its history.",
    footer = {
      "",
      "Exit code: 0 all proofs hold, 1 one does not, 3 bad input, 64 usage error,",
      "70 out of memory or internal error, 74 the output could not be written."
    })
public final class VerifyCertificateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "HISTORY",
      description = "The history file; - reads standard input.")
  private Path history = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "CERTIFICATE",
      description = "The file written by `check --certificate`.")
  private Path certificate = Path.of("");

  @Option(
      names = "--initial",
      paramLabel = "VALUE",
      description = "The --initial value given to check.")
  private @Nullable Long initial;

  @Override
  public Integer call() {
    var command = spec.commandLine();
    return CommandErrorHandler.run(command.getOut(), command.getErr(), () -> run(command.getOut()));
  }

  private int run(PrintWriter out) {
    try {
      var raw = Recording.read(history).history();
      raw = initial == null ? raw : raw.startingAt(initial);
      boolean all = true;
      var text = Files.readString(certificate);
      var verified = Verifier.verify(raw, text);
      // A certificate can turn off the check of internal reads, so report that weaker definition to
      // the user.
      var success =
          new JsonMapper().readTree(text).path("internalReads").booleanValue(false)
              ? "proved"
              : "proved, with --no-internal-reads";
      for (var entry : verified.entrySet()) {
        boolean proved = entry.getValue().isEmpty();
        out.println(entry.getKey() + ": " + (proved ? success : "NOT PROVED, " + entry.getValue()));
        all &= proved;
      }
      out.flush();
      return all && !verified.isEmpty() ? CheckerExitCodes.HOLDS : CheckerExitCodes.VIOLATED;
    } catch (JacksonException e) {
      var place = e.getLocation();
      // An unknown property and an exceeded limit have no location.
      var where =
          place != null && place.getLineNr() > 0
              ? "line %d, column %d: ".formatted(place.getLineNr(), place.getColumnNr())
              : "";
      return bad(certificate + ": " + where + "invalid certificate: " + e.getOriginalMessage());
    } catch (NullPointerException _) {
      return bad(certificate + ": invalid certificate: levels are missing");
    } catch (NoSuchFileException e) {
      return bad(e.getMessage() + ": no such file");
    } catch (BadHistory | IOException e) {
      return bad(e instanceof BadHistory ? e.getMessage() : e.toString());
    }
  }

  private int bad(@Nullable String what) {
    spec.commandLine().getErr().println(what);
    spec.commandLine().getErr().flush();
    return CheckerExitCodes.BAD_INPUT;
  }
}
