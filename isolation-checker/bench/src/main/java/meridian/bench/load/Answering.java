package meridian.bench.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// The command loop of the process that runs another store's clients. It reads one request per line
/// from standard input, and replies on standard output.
///
/// ```
///  open ENDPOINT,... KEYS VALUE_BYTES           -> done
///  load                                         -> done
///  run WORKLOAD CLIENTS WARM_UP_MILLIS MILLIS SEED [RATE]
///                           -> progress MILLIS ENDED, ..., begins, ..., ends, tally ...
///  watch LOAD MILLIS                            -> tally ...
///  check                                        -> done
///  close                                        -> done
/// ```
///
/// The reply to a failed request is `failed`, followed by the reason.
public final class Answering {
  /// Connects to a store.
  public interface Opener {
    /// @param endpoints the addresses on which the servers accept clients
    Store open(List<String> endpoints);
  }

  private record Opened(Store store, Records records, Zipf zipf) {}

  private final Opener opener;
  private final PrintWriter out;
  private Optional<Opened> opened = Optional.empty();

  private Answering(Opener opener, PrintWriter out) {
    this.opener = opener;
    this.out = out;
  }

  /// Answers on the standard streams until the input ends.
  public static void run(Opener opener) throws IOException {
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
    System.setOut(System.err); // Keeps library output out of the replies.
    Answering answering = new Answering(opener, out);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      answering.say(answering.answer(line.split(" ", -1)));
    }
    answering.close();
  }

  private String answer(String[] words) {
    try {
      switch (words[0]) {
        case "open" -> open(words);
        case "load" -> Loader.load(current().store, current().records);
        case "check" -> Loader.checkTotal(current().store, current().records);
        case "close" -> close();
        case "run" -> {
          return "tally " + measure(words).toLine();
        }
        case "watch" -> {
          Duration time = Duration.ofMillis(Long.parseLong(words[2]));
          return "tally " + WatchLoad.valueOf(words[1]).run(current().store, time).toLine();
        }
        default -> throw new IllegalArgumentException("unknown request: " + words[0]);
      }
      return "done";
    } catch (InterruptedException nobodyInterrupts) {
      Thread.currentThread().interrupt();
      return "failed interrupted";
    } catch (RuntimeException failure) {
      return "failed " + String.valueOf(failure).replace('\n', ' ');
    }
  }

  private void open(String[] words) {
    close();
    Records records = new Records(Long.parseLong(words[2]), Integer.parseInt(words[3]));
    Store store = opener.open(List.of(words[1].split(",", -1)));
    opened = Optional.of(new Opened(store, records, new Zipf(records.loaded())));
  }

  private Tally measure(String[] words) throws InterruptedException {
    Plan plan =
        new Plan(
            Workload.titled(words[1]),
            Integer.parseInt(words[2]),
            Plan.ONE,
            Long.parseLong(words[3]),
            Long.parseLong(words[4]),
            Long.parseLong(words[5]),
            words.length > 6 ? OptionalInt.of(Integer.parseInt(words[6])) : OptionalInt.empty());
    Opened on = current();
    return Loop.run(on.store, on.records, on.zipf, plan, new Teller());
  }

  private Opened current() {
    return opened.orElseThrow(() -> new IllegalStateException("no store is open"));
  }

  private void close() {
    opened.ifPresent(on -> on.store.close());
    opened = Optional.empty();
  }

  private void say(String line) {
    out.println(line);
    out.flush();
  }

  private final class Teller implements Loop.Watcher {
    @Override
    public void begins() {
      say("begins");
    }

    @Override
    public void goesOn(long millis, long ended) {
      say("progress " + millis + " " + ended);
    }

    @Override
    public void ends() {
      say("ends");
    }
  }
}
