package meridian.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.client.Database;
import meridian.client.Endpoint;
import meridian.client.Meridian;
import meridian.config.GatewayConfig;
import meridian.gateway.Gateway;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;
import meridian.tls.TlsFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import picocli.CommandLine;

/// The console of `dev` in a real browser.
@Tag("slow")
class ConsoleBrowserTest {
  private static final String HOSTILE = "<img src=x onerror=alert(1)></code><script>\"'&amp;";

  @TempDir private Path folder;

  private DevPlan plan(String regions) throws Exception {
    return CommandLine.populateCommand(
            new DevOptions(), "--regions", regions, "--data", folder.toString())
        .plan(true);
  }

  @Test
  void showsAHotKeyASlowDiskAndAFailover() throws Exception {
    try (var browser = new Browser();
        var cluster = DevCluster.start(plan("oregon,iowa,belgium"), _ -> {});
        var console = new DevConsole(cluster, Optional.of(0))) {
      browser.open(console.url());
      browser.await("#servers", "n1 oregon healthy s");
      browser.await("#map", "\\d ms");
      browser.press("Start workload");
      browser.await("#totals", "Commits/s\\s+[1-9]");
      browser.await("#throughput .u-legend", "Commits\\D{0,4}\\d");
      browser.screenshot("overview");

      browser.press("Slow disk on n3");
      browser.press("Add hot key");
      browser.await("#problems", "n3 has a slow disk");
      browser.await("#problems", "Hot key sample-workload/hot");
      browser.press("Transactions");
      browser.await("#hot-keys tbody tr", "sample-workload/hot");
      browser.await("#aborts tbody tr", "\\d");
      browser.screenshot("transactions");
      browser.type("slow-filter", "no such key");
      browser.await("#slow", "^None");
      browser.press("Remove hot key");
      browser.press("Normal disk on n3");

      browser.press("Overview");
      browser.press("Kill oregon");
      browser.await("#problems", "n1 in oregon does not respond");
      browser.await("#servers", "n1 oregon down –");
      browser.await("#verdict", "degraded");
      // Until the kill, all commits went through n1.
      browser.await("#totals", "(?s)2 of 3\\s+Commits/s\\s+[1-9].*Commit p50\\s+\\d{1,3} ms");
      browser.screenshot("failover");
      browser.press("Shards");
      browser.await("#shard-list", "s0 directory n[23] n");
      browser.screenshot("shards");

      browser.emulate(360, "dark");
      for (String page : List.of("Overview", "Shards", "Transactions", "Data", "Events")) {
        browser.press(page);
        browser.await("[data-page=" + page.toLowerCase(Locale.ROOT) + "]", "\\S");
        browser.awaitNoOverflow();
        browser.screenshot("narrow-" + page);
      }
      browser.await("#settings", "Balance replicas");
      browser.await("#event-list", "No events yet|Time");

      browser.press("Overview");
      browser.press("Kill iowa");
      browser.await("#controls", "Restart iowa");
      browser.press("Kill belgium");
      browser.await("#totals", "0 of 3");
      browser.await("#verdict", "unavailable");
      assertEquals(List.of(), browser.errors());
    }
  }

  @Test
  void aUserSeesOnlyPermittedKeysAndSeesThemAsText() throws Exception {
    DevPlan plan = plan("oregon,iowa");
    DevCredentials.make(folder, plan.cluster());
    try (var browser = new Browser();
        var cluster = DevCluster.start(plan, _ -> {});
        var console = new DevConsole(cluster, Optional.of(0))) {
      DevCredentials.of(folder).orElseThrow().addUsers(cluster.nodes().getFirst());
      try (Database root = Meridian.connect(Banner.uri(cluster))) {
        root.put(Key.utf8("price/" + HOSTILE), Value.utf8(HOSTILE));
        root.put(Key.utf8("price/long"), Value.utf8("x".repeat(600)));
        root.put(Key.utf8("salary/bob"), Value.utf8("secret"));
      }
      browser.open(console.url());
      browser.logIn("ada", "wrong");
      browser.await("#error", "password is wrong");
      assertEquals("", browser.text("main"));
      browser.logIn("ada", Files.readString(folder.resolve("certs/ada.password")));
      browser.await("#servers", "n2 iowa healthy");
      browser.press("Shards");
      browser.await("#shard-list", "s1 hidden");

      browser.press("Data");
      browser.press("Browse");
      browser.await("#result-status", "ada may not read all keys");
      browser.press("price/");
      browser.await("#result", Pattern.quote("price/" + HOSTILE) + "\\s+" + Pattern.quote(HOSTILE));
      browser.press("Expand");
      browser.await("#result", "x{600}\\s+600 bytes, text");
      browser.screenshot("data");
      browser.type("prefix", "salary/");
      browser.press("Browse");
      browser.await("#result-status", "ada");
      assertEquals("", browser.text("#result") + browser.text("#controls"));
      browser.press("Tables");
      browser.await("#table-list", "No tables");

      browser.reload();
      browser.await("#logout", "Log out ada");
      browser.press("Log out");
      browser.await("#login", "Log in");
      browser.reload();
      browser.await("#login", "Log in");
      assertEquals(List.of(), browser.errors());
    }
  }

  @Test
  void aPageThatIsOlderThanTheUsersAsksForALoginAndRunsTheWorkload() throws Exception {
    try (var browser = new Browser();
        var cluster = DevCluster.start(plan("oregon"), _ -> {});
        var console = new DevConsole(cluster, Optional.of(0))) {
      browser.open(console.url());
      browser.await("#servers", "n1 oregon healthy");
      HostedNode node = cluster.nodes().getFirst();
      node.addUser("root", "the right password", true, List.of());
      browser.logIn("root", "wrong");
      browser.await("#error", "password is wrong");
      browser.logIn("root", "the right password");
      browser.press("Start workload");
      browser.await("#totals", "Commits/s\\s+[1-9]\\d");
      browser.await("#logout", "Log out root");
      changePassword(console.url(), "the right password");
      browser.await("#login", "Log in");
      browser.await("#error", "password is wrong");
      assertEquals(List.of(), browser.errors());
    }
  }

  private static void changePassword(String console, String old) throws Exception {
    String login =
        Base64.getEncoder().encodeToString(("root:" + old).getBytes(StandardCharsets.UTF_8));
    var request =
        HttpRequest.newBuilder(URI.create(console).resolve("/users/root/password"))
            .header("authorization", "Basic " + login)
            .POST(HttpRequest.BodyPublishers.ofString("{\"password\": \"another password\"}"));
    try (var client = HttpClient.newHttpClient()) {
      assertEquals(
          200, client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode());
    }
  }

  @Test
  void theDataPageWorksWithTheKeyboardAlone(@TempDir Path downloads) throws Exception {
    String value = "é".repeat(400) + "end";
    try (var browser = new Browser();
        var cluster = DevCluster.start(plan("oregon"), _ -> {});
        var console = new DevConsole(cluster, Optional.of(0));
        Database db = Meridian.connect(Banner.uri(cluster))) {
      db.put(Key.utf8("doc/1"), Value.utf8(value));
      browser.open(console.url());
      browser.allowClipboardAndDownloads(downloads);
      browser.await("#servers", "n1 oregon healthy");
      browser.tabTo("a[href='#data']");
      browser.keys(Keys.ENTER);
      browser.tabTo("[name=prefix]");
      browser.keys("doc/", Keys.ENTER);
      browser.await("#result", "é{250}…\\s+803 bytes, text");

      // The page has only the start of the value, but both give all of it.
      browser.tabTo("#result button[value=Copy]");
      browser.keys(Keys.ENTER);
      browser.awaitClipboard(value);
      browser.tabTo("#result button[value=Download]");
      browser.keys(Keys.ENTER);
      browser.awaitDownload(downloads.resolve("value"));
      assertEquals(value, Files.readString(downloads.resolve("value")));

      browser.tabTo("#value-format");
      browser.keys(Keys.ARROW_DOWN);
      browser.await("#result", "0x(c3a9){250}…\\s+803 bytes, hexadecimal");
      browser.tabTo("#result button[value=Expand]");
      browser.keys(Keys.ENTER);
      browser.await("#result", "c3a9656e64\\s+803 bytes");
      assertTrue(browser.hasFocus("#result button"), "the focus has left the value");

      browser.type("text", "select 6 * 7, pg_sleep(1)");
      browser.pressTwice("Run");
      browser.await("#query > button[aria-disabled=true]", "Run");
      browser.await("#result", "42");
      browser.await("#query > button[aria-disabled=false]", "Run");
      assertEquals(1, browser.calls("sql"));
      assertEquals(List.of(), browser.errors());
    }
  }

  @Test
  @Tag("extended")
  void showsResourcesStatementsTablesBackupsAndACrash() throws Exception {
    try (var browser = new Browser();
        var cluster = DevCluster.start(plan("oregon,iowa,belgium"), _ -> {});
        var console = new DevConsole(cluster, Optional.of(0));
        var gateway =
            new Gateway(
                GatewayConfig.embedded(TlsFiles.NONE, List.of()),
                List.of(new Endpoint("127.0.0.1", cluster.members().get(1).port())),
                "iowa",
                _ -> {});
        Database db = Meridian.connect(Banner.uri(cluster));
        var psql =
            new Socket(
                "127.0.0.1", gateway.listenForPostgres(new HostPort("127.0.0.1", 0)).port())) {
      sendAsAda(
          psql,
          "create table orders(id int primary key, city text, \"<img src=x>\" int)",
          "create index by_city on orders(city)",
          "insert into orders select n, 'Oslo', n from generate_series(1, 500) n",
          "begin",
          "select \"<img src=x>\" from orders where city = 'Oslo'");
      browser.open(console.url());
      browser.await("#resources", "n3 [\\d,.]+ .B of .* \\d+% of \\d+ core.* s");
      browser.await("#verdict", "^healthy");
      browser.await("#storage", "n3 [\\d,.]+ \\w*B \\d+ .* complete pass(es)? 0 0 no");
      browser.screenshot("resources");
      browser.press("Statements");
      browser.await(
          "#sessions", "idle in transaction .* ada .*\"<img src=x>\" from orders where city = \\?");
      browser.await("#statement-list", "500 0 \\d+ ada insert into orders");
      browser.screenshot("statements");
      cluster.kill(new NodeId(3));
      cluster.restart(new NodeId(3));
      browser.press("Backups");
      browser.await("#backup-list", "No continuous backup");
      db.feeds().create("backup-0123456789ab-1", KeyRange.ALL, Duration.ofDays(1));
      browser.await("#backup-list", "Z [\\d.]+ s .* backup-0123456789ab-1");
      browser.screenshot("backups");
      browser.press("Data");
      browser.type("prefix", "sql");
      browser.press("Browse");
      browser.await("#result", "orders\\(id=1\\)");
      browser.press("Tables");
      browser.await("#table-list", "orders \\d+ KB pg_default s\\d id, city, <img src=x> by_city");
      browser.screenshot("tables");
      browser.press("orders");
      browser.await("#result-status", "200 rows; more exist");

      browser.press("Events");
      browser.await("#event-list", "n3 has restarted after a crash");
      browser.screenshot("events");
      browser.emulate(360, "dark");
      for (String page : List.of("Statements", "Tables", "Backups")) {
        browser.press(page);
        browser.await("[data-page=" + page.toLowerCase(Locale.ROOT) + "] table", "\\S");
        browser.awaitNoOverflow();
        browser.screenshot("narrow-" + page);
      }
      assertEquals(List.of(), browser.errors());
    }
  }

  /// Sends PostgreSQL's startup message and queries, and ignores the answers.
  private static void sendAsAda(Socket socket, String... queries) throws IOException {
    var out = new DataOutputStream(socket.getOutputStream());
    String startup = "\0\3\0\0user\0ada\0database\0postgres\0\0";
    out.writeInt(Integer.BYTES + startup.length());
    out.writeBytes(startup);
    for (String query : queries) {
      out.write('Q');
      out.writeInt(Integer.BYTES + query.length() + 1);
      out.writeBytes(query + "\0");
    }
  }
}
