package meridian.harness.torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.OpenTransaction;
import meridian.client.Options;
import meridian.launch.ChildProcess;
import meridian.model.Key;
import meridian.tls.TlsFiles;

/// Runs a large transaction in a process of its own, and kills that with SIGKILL. Closing a
/// connection would not do: it releases the stages, so no lease would ever have to end them.
record KilledWriter(String endpoints, TlsFiles tls) {
  private static final String STAGED = "the rows are staged";
  private static final String FAILED = "the cluster did not take the rows";

  /// Writes a generation, and kills the writer a while after it has staged the rows.
  ///
  /// @param generation negative if the writer must not ask to commit
  /// @return false if the writer has failed before it could ask to commit
  boolean run(List<Key> keys, long generation, Duration delay) {
    List<String> command = new ArrayList<>(ChildProcess.java());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
    command.add(Long.toString(generation));
    command.add(tlsOption());
    keys.forEach(key -> command.add(key.toUtf8()));
    try {
      Process writer = new ProcessBuilder(command).redirectErrorStream(true).start();
      try {
        // The address may contain a password, which a command line would show to everybody.
        writer.outputWriter(UTF_8).append(endpoints).append('\n').flush();
        boolean hasStaged = awaitStaged(writer.inputReader(UTF_8));
        LockSupport.parkNanos(delay.toNanos());
        return hasStaged;
      } finally {
        var _ = writer.destroyForcibly().onExit().join();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private String tlsOption() {
    return Stream.of(
            tls.ca().map(file -> "ca=" + file),
            tls.cert().map(file -> "cert=" + file),
            tls.key().map(file -> "key=" + file))
        .flatMap(Optional::stream)
        .collect(Collectors.joining(","));
  }

  private static boolean awaitStaged(BufferedReader output) throws IOException {
    var said = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.equals(STAGED) || line.equals(FAILED)) {
        return line.equals(STAGED);
      }
      said.append('\n').append(line);
    }
    throw new IllegalStateException("the writer of a large transaction has exited:" + said);
  }

  /// The writer's process. Its arguments are the generation, the TLS files and the keys.
  public static void main(String[] arguments) throws IOException {
    long generation = Long.parseLong(arguments[0]);
    Options options = Options.defaults().withTls(TlsFiles.parse(arguments[1], Path.of("")));
    List<Key> keys = Stream.of(arguments).skip(2).map(Key::utf8).toList();
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    String endpoints = input.lines().findFirst().orElseThrow();
    try (Database db = Meridian.connect(endpoints, options);
        OpenTransaction tx = db.begin(LargeTransactionClient.TIMEOUT)) {
      LargeTransactionClient.write(tx, keys, generation);
      System.out.println(STAGED);
      if (generation > 0) {
        var _ = tx.commit();
      }
      var _ = input.read(); // Returns only if the parent has died first.
    } catch (MeridianException failed) {
      System.out.println(FAILED);
    }
  }
}
