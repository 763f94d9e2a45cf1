package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import meridian.client.Version;
import org.junit.jupiter.api.Test;

class MainTest {
  private final StringWriter out = new StringWriter();

  @Test
  void printsItsVersion() {
    assertEquals(0, run("--version"));
    assertEquals("meridian " + Version.CURRENT, out.toString().strip());
  }

  @Test
  void refusesACallThatMakesNoSense() {
    assertEquals(64, run());
    assertEquals(64, run("--no-such-option"));
    assertEquals(64, run("no-such-command"));
  }

  @Test
  void pointsToAnAdminCommandOfThatName() {
    Main.commandLine("status").setErr(new PrintWriter(out)).execute("status");

    assertTrue(out.toString().contains("meridian admin status"), out.toString());
  }

  @Test
  void doesNotQuoteThePasswordOfAMisplacedUrl() {
    Main.commandLine("torture")
        .setErr(new PrintWriter(out))
        .execute("torture", "jdbc:h2:mem:;PASSWORD=secret");
    assertTrue(out.toString().contains("'jdbc:...'"), out.toString());
  }

  /// The list of commands shows the first line of each one's description.
  @Test
  void saysOfEachCommandInOneSentenceWhatItDoes() {
    Main.commandLine()
        .getSubcommands()
        .forEach(
            (name, command) -> {
              String first = command.getCommandSpec().usageMessage().description()[0];
              assertTrue(first.endsWith("."), name + ": " + first);
            });
  }

  private int run(String... args) {
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(new StringWriter()))
        .execute(args);
  }
}
