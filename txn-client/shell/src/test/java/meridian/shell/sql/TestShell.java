package meridian.shell.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.shell.AnsiStyle;
import meridian.shell.ClusterCommands;

/// An SQL shell on a store in memory.
final class TestShell implements AutoCloseable {
  private final Database database =
      Meridian.connect(
          new InMemoryTransport(new FakeStore(100, "m"), "oregon").acceptingTablespaces(),
          Options.defaults());
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final SqlShell shell;

  TestShell(boolean keepsGoing) {
    shell =
        new SqlShell(
            ShellSession.Login.anonymous(database),
            ClusterCommands.NONE,
            RowOutputMode.CSV,
            new AnsiStyle(false),
            false,
            keepsGoing,
            new PrintWriter(out),
            new PrintWriter(err));
  }

  /// Runs a script, and returns its exit code.
  int exitCode(String script) throws IOException {
    return exitCode(script.getBytes(UTF_8));
  }

  int exitCode(byte[] script) throws IOException {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return shell.runScript(new ByteArrayInputStream(script), "");
  }

  /// Runs a script that has to succeed, and returns its output.
  String run(String script) throws IOException {
    assertEquals(ExitCode.OK, exitCode(script), err::toString);
    return out.toString();
  }

  /// Runs a script that has to fail, and returns its errors.
  String failure(String script) throws IOException {
    assertNotEquals(ExitCode.OK, exitCode(script), script);
    return errors();
  }

  /// The output of the last script.
  String output() {
    return out.toString();
  }

  /// The errors and notices of the last script.
  String errors() {
    return err.toString();
  }

  Database database() {
    return database;
  }

  SqlShell shell() {
    return shell;
  }

  @Override
  public void close() {
    shell.close();
    database.close();
  }
}
