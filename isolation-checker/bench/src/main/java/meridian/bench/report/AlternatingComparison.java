package meridian.bench.report;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;

/// Measures alternatives in alternating order, and collects named figures.
public final class AlternatingComparison {
  public interface Measurement {
    double take(Duration time) throws BenchmarkException, IOException, InterruptedException;
  }

  public record Side(String name, Measurement measurement) {}

  private final Duration warmUp;
  private final Duration period;
  private final int rounds;
  private final Progress progress;
  private final ResultLog log;
  private final Map<String, Double> figures = new LinkedHashMap<>();

  public AlternatingComparison(
      Duration warmUp, Duration period, int rounds, Progress progress, ResultLog log) {
    this.warmUp = warmUp;
    this.period = period;
    this.rounds = rounds;
    this.progress = progress;
    this.log = log;
  }

  /// Measures the alternatives (`sides`). Records the median of each, and the median ratio of the
  /// first to each of the others.
  public void compare(String name, List<Side> sides)
      throws BenchmarkException, IOException, InterruptedException {
    Map<Side, List<Double>> results = new LinkedHashMap<>();
    for (Side side : warmUp.isZero() ? List.<Side>of() : sides) {
      progress.startPhase("%s.%s: warming up".formatted(name, side.name));
      side.measurement.take(warmUp);
    }
    for (int round = 1; round <= rounds; round++) {
      for (Side side : round % 2 == 1 ? sides : sides.reversed()) {
        double result = side.measurement.take(period);
        results.computeIfAbsent(side, _ -> new ArrayList<>()).add(result);
        log.append(Map.of(name + "." + side.name, result));
        progress.startPhase(
            "%s.%s, round %d/%d: %.2f".formatted(name, side.name, round, rounds, result));
      }
    }
    List<Double> first = results.values().iterator().next();
    results.forEach(
        (side, values) -> {
          figures.put(name + "." + side.name, Ratio.median(values));
          if (!side.equals(sides.getFirst())) {
            List<Double> ratios =
                IntStream.range(0, rounds).mapToObj(i -> first.get(i) / values.get(i)).toList();
            figures.put(name + ".ratioTo." + side.name, Ratio.median(ratios));
          }
        });
  }

  /// Records a figure that is measured once.
  public void put(String name, double value) throws IOException {
    log.append(Map.of(name, value));
    figures.put(name, value);
    progress.startPhase("%s: %.2f".formatted(name, value));
  }

  /// How often each side is measured after its warm-up.
  public int rounds() {
    return rounds;
  }

  public Map<String, Double> figures() {
    return figures;
  }
}
