package meridian.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.admin.Routes;
import org.junit.jupiter.api.Test;

/// Checks the generated tables. `-Dmeridian.docs.update=true` rewrites them.
class ReferencePagesTest {
  @Test
  void routes() throws IOException {
    check(
        "admin-api",
        "|Route|Parameters|Right|Audited|Purpose|\n|---|---|---|---|---|\n",
        Routes.all().stream()
            .map(
                route ->
                    List.of(
                        "`" + route.method() + " " + route.path() + "`",
                        String.join(", ", route.parameters()),
                        label(route.access()),
                        route.isAudited() ? "yes" : "",
                        route.summary())));
  }

  @Test
  void metrics() throws IOException {
    check(
        "metrics",
        "|Metric|Type|Label|Description|\n|---|---|---|---|\n",
        MetricCatalog.all().stream()
            .map(
                metric ->
                    List.of(
                        "`" + metric.name() + "`",
                        label(metric.type()),
                        metric.label(),
                        metric.description())));
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static void check(String page, String header, Stream<List<String>> rows)
      throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("docs/reference"))) {
      root = root.getParent();
    }
    Path file = root.resolve("docs/reference/" + page + ".md");
    String text = Files.readString(file);
    String marker = "<!-- generated: " + page + " -->\n";
    String expected =
        text.substring(0, text.indexOf(marker))
            + marker
            + header
            + rows.map(row -> "|" + String.join("|", row) + "|\n").collect(Collectors.joining());
    if (Boolean.getBoolean("meridian.docs.update")) {
      Files.writeString(file, expected);
    } else {
      assertEquals(expected, text, file + " is stale: run with -Dmeridian.docs.update=true");
    }
  }
}
