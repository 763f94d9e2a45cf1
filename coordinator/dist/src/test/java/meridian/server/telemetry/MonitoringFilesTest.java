package meridian.server.telemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.tidy.Sources;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The dashboard and the alert rules agree with the metrics and the manual.
class MonitoringFilesTest {
  private static final Path RULES = Sources.root().resolve("docs/monitoring/alerts.yml");
  private static final Path DASHBOARD = RULES.resolveSibling("dashboard.json");

  private static List<String> find(String regex, Path file) throws IOException {
    List<String> found =
        Pattern.compile(regex)
            .matcher(Files.readString(file))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertFalse(found.isEmpty(), regex);
    return found;
  }

  @Test
  void everyNamedMetricExists() throws IOException {
    List<String> series =
        MetricCatalog.all().stream()
            .flatMap(
                metric ->
                    (metric.type() == Metric.Type.HISTOGRAM
                            ? Stream.of("_bucket", "_count", "_sum")
                            : Stream.of(""))
                        .map(metric.name()::concat))
            .toList();
    for (Path file : List.of(RULES, DASHBOARD)) {
      find("((meridian|jvm|process)_\\w+)", file)
          .forEach(name -> assertTrue(series.contains(name), name));
    }
  }

  @Test
  void everyAlertLinksToItsSection() throws IOException {
    List<String> alerts = find("- alert: (\\w+)", RULES);
    assertEquals(alerts, find("## (\\w+)", Sources.root().resolve("docs/operate/alerts.md")));
    assertEquals(
        alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
        find("runbook_url: docs/operate/alerts.md#(\\w+)", RULES));
  }

  @Test
  @Tag("slow")
  void promtoolAcceptsTheRulesAndTheDashboardQueries(@TempDir Path folder) throws Exception {
    JsonArray rules = new JsonArray();
    for (Object panel : new JsonObject(Files.readString(DASHBOARD)).getJsonArray("panels")) {
      for (Object target : ((JsonObject) panel).getJsonArray("targets")) {
        rules.add(
            JsonObject.of(
                "record",
                "query" + rules.size(),
                "expr",
                ((JsonObject) target).getString("expr").replace("$__rate_interval", "1m")));
      }
    }
    Path queries =
        Files.writeString(
            folder.resolve("queries.yml"),
            JsonObject.of(
                    "groups", JsonArray.of(JsonObject.of("name", "dashboard", "rules", rules)))
                .encode());
    Promtool result = Promtool.run("", "check", "rules", RULES.toString(), queries.toString());
    assertEquals(0, result.exitCode(), result.output());
  }
}
