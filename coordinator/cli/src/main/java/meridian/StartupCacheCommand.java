package meridian;

import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/// `meridian quick-start`: a short training run of server, client and shell code. The launcher
/// makes the JVM save the loaded classes and the list of hot methods as a startup cache for later
/// processes.
@Command(
    name = "quick-start",
    description = {
      "Builds a cache with which servers start and warm up faster.",
      "The JVM stores loaded classes and a list of hot methods in 120 MB beside the libraries."
          + " The first start of a server does this automatically. Run it beforehand if that"
          + " start must be fast, cannot write there, or has MERIDIAN_JAVA_OPTS."
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = Main.USAGE)
final class StartupCacheCommand implements Callable<Integer> {
  private static final String WORK =
      "put a 1; get a; begin; put b 2; add n 1; commit; scan a..z; get b session; delete a";

  /// The JVM counts a method as hot after 256 calls.
  private static final int REPETITIONS = 300;

  /// The repeated statements share a transaction, so that they need no round trips between regions.
  private static final String TABLES =
      "create table t(id int primary key, n int, s text); insert into t values (1, 1);"
          + " select * from t a join t b on a.id = b.n; begin;"
          + ("update t set n = n + 1 where id = 1; select n from t where id = 1;"
                  + " insert into t values (2, 0, 'a'); delete from t where id = 2;")
              .repeat(REPETITIONS)
          + "commit;\n.tables";

  /// Under this load the JVM records which methods are hot, so that later processes compile them at
  /// their first call.
  private static final String LOAD =
      "bench --embedded --workload put,transfer,get --keys 2000 --warm-up 0 --seconds 2"
          + " --no-wide-area";

  @Override
  public Integer call() {
    return Stream.of(
            new String[] {"dev", "--secure", "--ephemeral", "--no-delay", "--execute", WORK},
            new String[] {"sql", "--dev", "--command", TABLES},
            LOAD.split(" ", -1))
        .map(arguments -> Main.commandLine().execute(arguments))
        .filter(code -> code != 0)
        .findFirst()
        .orElse(0);
  }
}
