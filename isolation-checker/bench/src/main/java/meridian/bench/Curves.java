package meridian.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import meridian.bench.load.Workload;

/// Throughput as an SVG picture: a panel for each workload and cluster, a line for each way of
/// asking, over the number of warehouses or else of clients. A point is the median of all rounds.
final class Curves {
  private static final int WIDTH = 420;
  private static final int HEIGHT = 180;
  private static final int LEFT = 70;
  private static final int TOP = 50;
  private static final int BOTTOM = 46;
  private static final int INSET = 20;
  private static final List<String> COLOURS =
      List.of("#555555", "#1f77b4", "#d95f02", "#2ca02c", "#9467bd");

  private record Panel(Workload workload, Optional<Variant> variant) {
    static Panel of(Run run) {
      return new Panel(run.plan().workload(), run.variant());
    }

    String title() {
      String where = variant.filter(Variant::delays).isPresent() ? ", wide-area delays" : "";
      return workload.title() + where + ": commits per second";
    }

    /// What it is drawn over.
    String axis() {
      return workload == Workload.TPCC ? "warehouses" : "clients";
    }

    int at(Run run) {
      return workload == Workload.TPCC ? run.plan().warehouses().count() : run.plan().clients();
    }
  }

  private Curves() {}

  static String svg(List<Run> runs) {
    StringBuilder out = new StringBuilder();
    List<Panel> panels = runs.stream().map(Panel::of).distinct().toList();
    for (int i = 0; i < panels.size(); i++) {
      Panel panel = panels.get(i);
      List<Run> own = runs.stream().filter(run -> Panel.of(run).equals(panel)).toList();
      draw(out, panel, own, i * (TOP + HEIGHT + BOTTOM) + TOP);
    }
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\""
            .formatted(LEFT + WIDTH + INSET, panels.size() * (TOP + HEIGHT + BOTTOM))
        + " font-family=\"sans-serif\" font-size=\"12\">\n"
        + out
        + "</svg>\n";
  }

  private static void draw(StringBuilder out, Panel panel, List<Run> runs, int top) {
    List<Integer> places = runs.stream().map(panel::at).distinct().sorted().toList();
    List<String> names = runs.stream().map(Curves::name).distinct().toList();
    double most = runs.stream().mapToDouble(run -> run.tally().perSecond()).max().orElse(0);
    text(out, LEFT, top - 30, "start", "#000", panel.title());
    out.append(
        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"none\" stroke=\"#ccc\"/>%n"
            .formatted(LEFT, top, WIDTH, HEIGHT));
    text(out, LEFT - 6, top + 12, "end", "#000", "%,.0f".formatted(most));
    text(out, LEFT - 6, top + HEIGHT, "end", "#000", "0");
    for (int place : places) {
      int x = x(places.indexOf(place), places.size());
      text(out, x, top + HEIGHT + 16, "middle", "#000", Integer.toString(place));
    }
    text(out, LEFT + WIDTH / 2, top + HEIGHT + 32, "middle", "#000", panel.axis());
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      String colour = COLOURS.get(i % COLOURS.size());
      text(out, LEFT + 120 * i, top - 10, "start", colour, name);
      List<String> points = new ArrayList<>();
      for (int place : places) {
        List<Double> rounds =
            runs.stream()
                .filter(run -> name(run).equals(name) && panel.at(run) == place)
                .map(run -> run.tally().perSecond())
                .toList();
        if (!rounds.isEmpty()) {
          int x = x(places.indexOf(place), places.size());
          double y = top + HEIGHT * (1 - Ratio.median(rounds) / Math.max(1, most));
          points.add(String.format(Locale.ROOT, "%d,%.1f", x, y));
          out.append(
              String.format(
                  Locale.ROOT,
                  "<circle cx=\"%d\" cy=\"%.1f\" r=\"3\" fill=\"%s\"><title>%.0f</title></circle>%n",
                  x,
                  y,
                  colour,
                  Ratio.median(rounds)));
        }
      }
      out.append(
          "<polyline fill=\"none\" stroke=\"%s\" points=\"%s\"/>%n"
              .formatted(colour, String.join(" ", points)));
    }
  }

  /// Numbers are as far from each other as any two that follow, since they mostly double.
  private static int x(int index, int count) {
    return LEFT + INSET + (WIDTH - 2 * INSET) * index / Math.max(1, count - 1);
  }

  /// Whose line a run is on.
  private static String name(Run run) {
    return run.access()
        .map(
            access ->
                access.equals(Access.USUAL.in(access.mode()))
                    ? access.mode().title()
                    : access.isolation().label() + " " + access.reads().title())
        .orElse(run.store());
  }

  private static void text(
      StringBuilder out, int x, int y, String anchor, String colour, String text) {
    out.append(
        "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" fill=\"%s\">%s</text>%n"
            .formatted(x, y, anchor, colour, text));
  }
}
