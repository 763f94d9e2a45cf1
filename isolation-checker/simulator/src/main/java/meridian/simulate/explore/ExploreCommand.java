package meridian.simulate.explore;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import meridian.exit.ExitCode;
import meridian.mutants.Mutant;
import meridian.mutants.MutantBank;
import meridian.mutants.MutantLoader;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `meridian explore`: visits every state of a small scenario.
@Command(
    name = "explore",
    mixinStandardHelpOptions = true,
    description = {
      "Runs the production classes through every order of messages and faults.",
      "",
      "Visits every state of a small scenario. Exits with 0 if all states pass, 1 on a"
          + " violation, and 2 on a timeout."
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class ExploreCommand implements Callable<Integer> {
  private static final int THREADS_MAX = 64;
  private static final int PREEMPTIONS_MAX = 20;
  private static final int CRASHES_MAX = 3;

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      defaultValue = "one-shard",
      description = {
        "one-shard (the default), two-shards, or batch: a program over two shards.",
        "leaderless: two conflicting transactions with different proposers.",
        "split, merge, members: such a change, and a transaction that is sent again to a coordinator with a stale map.",
        "split-copy, merge-copy: the same, but the keys are copied instead of passed by reference."
      })
  private String name = "one-shard";

  @Option(
      names = "--preemptions",
      paramLabel = "N",
      description = {
        "How often a message may be delayed until no other is in flight. By default any",
        "number in one-shard, 3 in two-shards and batch, 1 in leaderless, and 0 in a change."
      })
  private Optional<Integer> preemptions = Optional.empty();

  @Option(
      names = "--slow-answers",
      description = {
        "Delay replies between servers too, as --preemptions always does.",
        "There are about ten times as many states then. With a leader change and a crash in one run",
        "they need a larger heap: MERIDIAN_JAVA_OPTS=-Xmx7g."
      })
  private boolean slowAnswers;

  @Option(
      names = "--leader-changes",
      paramLabel = "N",
      description = {
        "0 or 1: whether a replica may start an election at any point.",
        "By default 1 in one-shard and 0 in the others."
      })
  private Optional<Integer> leaderChanges = Optional.empty();

  @Option(
      names = "--crashes",
      paramLabel = "N",
      description = {
        "How often a server crashes, at any point, and loses unsynced writes.",
        "By default 1 in one-shard and leaderless, and 0 in the others."
      })
  private Optional<Integer> crashes = Optional.empty();

  @Option(
      names = "--mutant",
      paramLabel = "NAME",
      description = "Inject the named bug from the mutant bank.")
  private Optional<String> mutant = Optional.empty();

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "The number of threads (default: one for each core, up to a limit).")
  private int threads = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());

  @Option(
      names = "--minutes",
      paramLabel = "MINUTES",
      converter = DurationConverter.Minutes.class,
      defaultValue = "30",
      description = "Time limit (default: 30m).")
  private Duration limit = Duration.ofMinutes(30);

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws ReflectiveOperationException {
    check();
    boolean isSmall = name.equals("one-shard");
    boolean isLeaderless = name.equals(Scenario.LEADERLESS);
    int most = preemptions.orElse(isSmall ? -1 : isChange() ? 0 : isLeaderless ? 1 : 3);
    int changes = leaderChanges.orElse(isSmall ? 1 : 0);
    int deaths = crashes.orElse(isSmall || isLeaderless ? 1 : 0);
    PrintWriter out = spec.commandLine().getOut();
    Consumer<String> printer =
        line -> {
          out.println(line);
          out.flush();
        };
    String end =
        mutant.isPresent()
            ? runMutant(most, changes, deaths, printer)
            : Exploration.run(name, most, changes, deaths, slowAnswers, threads, limit, printer);
    return switch (Exploration.End.valueOf(end)) {
      case COMPLETE -> 0;
      case WRONG -> 1;
      case LATE -> 2;
    };
  }

  private void check() {
    if (!Scenario.names().contains(name)) {
      throw wrong("unknown scenario " + name + ": use one of " + Scenario.names());
    }
    if (preemptions.isPresent() && (preemptions.get() < 0 || preemptions.get() > PREEMPTIONS_MAX)) {
      throw wrong("--preemptions is %d: use 0 to %d".formatted(preemptions.get(), PREEMPTIONS_MAX));
    }
    if (leaderChanges.filter(times -> times < 0 || times > 1).isPresent()) {
      throw wrong("--leader-changes is %d: use 0 or 1".formatted(leaderChanges.get()));
    }
    if (crashes.filter(times -> times < 0 || times > CRASHES_MAX).isPresent()) {
      throw wrong("--crashes is %d: use 0 to %d".formatted(crashes.get(), CRASHES_MAX));
    }
    if (isChange() && (leaderChanges.orElse(0) > 0 || crashes.orElse(0) > 0)) {
      throw wrong(
          "the scenario %s has no server faults: omit --leader-changes and --crashes"
              .formatted(name));
    }
    if (threads < 1 || threads > THREADS_MAX) {
      throw wrong("--threads is %d: use 1 to %d".formatted(threads, THREADS_MAX));
    }
    if (!limit.isPositive()) {
      throw wrong("--minutes must be positive");
    }
  }

  private boolean isChange() {
    return Scenario.of(name, Optional.empty()).change().isPresent();
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private String runMutant(int most, int changes, int deaths, Consumer<String> printer)
      throws ReflectiveOperationException {
    Mutant chosen;
    try {
      chosen =
          MutantBank.all().stream()
              .filter(known -> known.name().equals(mutant.orElseThrow()))
              .findFirst()
              .orElseThrow(() -> wrong("unknown mutant " + mutant.orElseThrow()));
    } catch (IllegalStateException noCheckout) {
      throw wrong(String.valueOf(noCheckout.getMessage()));
    }
    return (String)
        MutantLoader.of(chosen)
            .loadClass(Exploration.class.getName())
            .getMethod(
                "run",
                String.class,
                Integer.class,
                Integer.class,
                Integer.class,
                Boolean.class,
                Integer.class,
                Duration.class,
                Consumer.class)
            .invoke(null, name, most, changes, deaths, slowAnswers, threads, limit, printer);
  }
}
