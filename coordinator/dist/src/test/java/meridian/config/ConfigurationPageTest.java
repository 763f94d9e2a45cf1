package meridian.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.tidy.GeneratedPage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Generates the key tables of the configuration reference. Keys and defaults come from running the
/// parsers on minimal files. Each line below has a key and its description; a third field describes
/// a default that is not a constant.
class ConfigurationPageTest {
  private static final String CLUSTER_KEYS =
      """
      cluster | cluster name | required
      nodes | list of initial servers | required
      nodes[].id | unique number | required
      nodes[].region | region name | required
      nodes[].host | resolved on every connection attempt | required
      nodes[].port | TCP port | required
      regions | allowed region names, to catch typos | any
      shards.spread | number of shards; see below
      shards.split | alternatively, the shard boundaries: `[g, n, t]`, `["0x80"]`, `['("job", 100)']`
      shards.count | alternatively, the number of equal ranges of printable keys
      shards.replicas | replicas per shard; odd; the default is 1 below three nodes
      directory | an odd number of nodes that store the shard map: `[1, 2, 3]` | `replicas` nodes
      leaders.follow-load | move leaders towards their load | true in new clusters that span regions
      leaders.gather | [gather leaders](../operate/leaders.md) on one of several nearby servers
      leaders.pin | fixed leaders, regardless of load: `[s1=n2]`
      clocks.bound | maximum skew that you guarantee among servers and coordinators: `10ms`
      clocks.prefer | what avoids waiting for the bound: `reads` of the present, or `writes`
      clocks.ahead | instead of `prefer`: how far ahead of their clocks leaders close timestamps | by distance
      federation | makes the cluster a [federation](../federation/operations.md)
      ledger | keep a [signed history](ledger-format.md); starts when any server restarts with it and all support it, and cannot be turned off
      """;

  private static final String PROCESS_KEYS =
      """
      cluster | path or inline contents of the cluster file
      node | server's node id
      data | server's data directory
      nodes-per-server | how many [nodes](../operate/cores.md) a server runs: `auto`, or 1 to 16
      region | region of a coordinator or joining server
      join | comma-separated addresses of running servers, for a new server
      replaces | lost server that an empty data directory replaces: `n3`, or `auto` to match by address
      listen | `HOST:PORT`, IPv6 as `[::1]:7101`; required for coordinators | from cluster file
      advertise | `HOST:PORT` at which others reach a server that joins | `listen`
      storage-key-file | file with the keys that [encrypt](../operate/security.md#encryption-at-rest) the data directory
      require-init | has no effect: only `meridian init` ever [creates a cluster](../operate/deploy.md#start-the-servers)
      health | `HOST:PORT` for `/healthz` and `/metrics`; must differ from `listen`
      tls | certificates: `certs/node1`, or `{ca: FILE, cert: FILE, key: FILE}`
      health-tls | use TLS on the health address
      health-token-file | file with the health address's [token](../operate/security.md#protect-the-health-address)
      rights.stale-after | maximum age of [cached rights](../operate/security.md#audit-log-and-stale-rights): `1m` | unlimited
      rights.audit | [audit log](../operate/security.md#audit-log-and-stale-rights) file
      log-format | `text` or `json`
      log-level | `debug`, `info`, `warning` or `error`
      slow-transaction | commits and reads that take this long are logged
      otlp-endpoint | OTLP/HTTP collector for traces: `http://localhost:4318`
      otlp-headers-file | file with headers for that collector, one `Name: value` per line
      otlp-ca | PEM file with the authorities of that collector's certificate
      trace-every | also trace one in this many requests; 0 leaves sampling to clients
      postgres | `HOST:PORT` of the [gateway](../operate/gateways.md) for the PostgreSQL protocol
      postgres-connections | limit of PostgreSQL connections
      http | `HOST:PORT` of the gateway for the key-value API
      http-origin | web origins that may call the key-value API: `[https://app.example.com]`
      etcd | `HOST:PORT` of the gateway for etcd's v3 API
      etcd-advertise | that gateway's URL in etcd's member list: `https://gw1.example.com:2379`
      gateway-tls | the gateway's certificates, written like `tls`
      gateway-heap | heap of the gateway process
      gateway-health | address of the gateway's probes and metrics
      gateway-health-token-file | file with the token of the gateway's metrics; by default, `health-token-file`
      slow-statement | SQL statements that take this long are logged
      read-committed | the default of the SQL setting `meridian.read_committed`
      insecure | allow remote connections without TLS
      delays | emulate latency between regions; loopback only
      rtt | override emulated round trips: `[oregon-taiwan=80ms]`
      first-cluster | in a [federation](../federation/operations.md#changing-the-configuration): its first cluster file | `cluster`
      cluster-checked | in a [federation](../federation/operations.md#returning-after-an-absence): when you confirmed that `cluster` is current | none
      peer-listen | in a [federation](../federation/operations.md): `HOST:PORT` for other organizations | host of `listen`
      byzantine-fault | for tests of a federation on loopback: file with `twins`, `silent`, `garbage` or `off`
      clock-fault | for tests on loopback: file with a clock error in milliseconds
      tuning.electorate | fast-path voters: `off`, `nearest`, or 2 to 9 replicas
      tuning.heartbeat | leader heartbeat interval
      tuning.suspect | silence after which a leader may be replaced
      tuning.resend | retransmission timeout between replicas
      tuning.closed-lag | lag of the closed timestamp, for nearby reads
      tuning.close-every | interval between closed timestamps
      tuning.snapshots | minimum MVCC retention; at most 1h
      tuning.outcomes | for benchmarks: retention of outcomes, 10s to 10m; transactions longer than half of it may abort
      tuning.flush-bytes | unflushed bytes per shard
      tuning.flush-entries | unflushed entries per shard
      tuning.flush-after | maximum delay before a flush
      tuning.retained-entries | log entries retained for lagging replicas
      tuning.clock-offset | clocks further ahead than this are not followed
      tuning.vote-resend | retry timeout for votes
      tuning.read-resend | retry timeout for reads
      tuning.in-flight | concurrent transactions per coordinator; more are refused
      tuning.reads | concurrent reads per coordinator; more are refused
      tuning.disk-headroom | free space below which a server gives up leadership
      """;

  /// Five nodes, so that the cluster's size does not cap the default number of replicas.
  private static final String CLUSTER =
      """
      {cluster: shop, nodes: [
        {id: 1, region: oregon, host: 127.0.0.1, port: 7101},
        {id: 2, region: oregon, host: 127.0.0.1, port: 7102},
        {id: 3, region: oregon, host: 127.0.0.1, port: 7103},
        {id: 4, region: oregon, host: 127.0.0.1, port: 7104},
        {id: 5, region: oregon, host: 127.0.0.1, port: 7105}]}
      """;

  private final List<String> complaints = new ArrayList<>();
  private final Map<String, String> defaults = new TreeMap<>();

  @TempDir private Path directory;

  @Test
  void listsTheKeysOfTheClusterFile() throws Exception {
    ConfigSection top = section(CLUSTER);
    var _ = ClusterFile.read(top, boundary -> boundary, complaints);
    collect(top);
    check("cluster", CLUSTER_KEYS);
  }

  @Test
  void listsTheKeysOfAProcess() throws Exception {
    readProcess("data: data", true, true);
    readProcess("data: data\nnode: 1\ncluster: " + CLUSTER, true, false);
    readProcess("region: oregon\nlisten: 127.0.0.1:7100\ncluster: " + CLUSTER, false, false);
    check("process", PROCESS_KEYS);
  }

  private void readProcess(String yaml, boolean isServer, boolean isJoining) throws BadConfig {
    ConfigSection top = section(yaml);
    var _ = new NodeConfig.ConfigReader(top, complaints).config(isServer, isJoining);
    collect(top);
  }

  private ConfigSection section(String yaml) throws BadConfig {
    return new ConfigSection(Yaml.parse(yaml, "example", directory), complaints);
  }

  private void collect(ConfigSection top) {
    top.defaults().forEach((key, value) -> defaults.put(key.replaceAll("\\[\\d+]", "[]"), value));
  }

  private void check(String block, String descriptions) throws IOException {
    assertEquals(List.of(), complaints);
    var table = new StringBuilder("|Key|Default|Description|\n|---|---|---|\n");
    for (String line : descriptions.lines().toList()) {
      String[] fields = line.split(" \\| ", -1);
      String value = defaults.remove(fields[0]);
      assertNotNull(value, fields[0] + " is described, but no longer read");
      if (List.of("", "[]", "none").contains(value)) {
        value = fields.length > 2 ? fields[2] : "";
      }
      table.append("|`%s`|%s|%s|\n".formatted(fields[0], value, fields[1]));
    }
    assertEquals(Map.of(), defaults, "describe these keys in this test");
    GeneratedPage.check("docs/reference/configuration.md", block, table.toString());
  }
}
