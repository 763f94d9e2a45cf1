package meridian.server;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.config.GatewayConfig;
import meridian.config.NodeConfig;
import meridian.net.HostPort;
import meridian.server.host.HostedNode;

/// The command with which a node starts its gateway.
public final class GatewayCommandLine {
  /// The JVM options that the gateway inherits. Others, such as a heap size, an agent or a log
  /// file, are not meant for a second process.
  private static final Pattern INHERITED =
      Pattern.compile(
          "--(enable-native-access|sun-misc|add-opens).*|-Djava\\.(net|io)\\..*|-Xlog:aot.*"
              + "|-XX:[+-]?(Unlock|AOTCache=|AOT\\w+Caching|UseCompactObjectHeaders|UseTransparentHugePages|Tier|\\w*Inline).*");

  private GatewayCommandLine() {}

  public static ProcessBuilder of(GatewayConfig.Child child, HostedNode node) {
    return of(
        child,
        node.config(),
        node.config()
            .node()
            .map(id -> node.map().map().nodes().get(id))
            .map(server -> server.address().host()),
        node.server().port());
  }

  /// @param advertised the host at which others reach the node
  public static ProcessBuilder of(
      GatewayConfig.Child child, NodeConfig config, Optional<String> advertised, int port) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(INHERITED.asMatchPredicate())
        .forEach(command::add);
    command.addAll(
        List.of("-Xmx" + child.heapBytes(), "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            "meridian.Main",
            "gateway",
            "--supervised"));
    command.addAll(
        List.of(
            "--connect=" + new HostPort(hostOf(config, advertised), port),
            "--region=" + config.region().name()));
    GatewayConfig ports = child.ports();
    ports.postgres().ifPresent(address -> command.add("--postgres=" + address));
    ports.http().ifPresent(address -> command.add("--http=" + address));
    ports.etcd().ifPresent(address -> command.add("--etcd=" + address));
    ports.etcdAdvertised().ifPresent(url -> command.add("--etcd-advertise=" + url));
    ports.origins().forEach(origin -> command.add("--http-origin=" + origin));
    command.add("--postgres-connections=" + ports.connections());
    ports.health().ifPresent(address -> command.add("--health=" + address));
    child.healthTokenFile().ifPresent(file -> command.add("--health-token-file=" + file));
    command.add("--slow-statement=" + ports.slowStatementMicros() + "us");
    if (ports.isReadCommitted()) {
      command.add("--read-committed");
    }
    command.add(
        ports.tls().isNone()
            ? "--insecure"
            : "--tls=" + ports.tls()); // --insecure is safe: the node has checked the addresses

    var builder = new ProcessBuilder(command);
    // Do not pass on the node's settings: they may hold its certificate path or an administrator's
    // password.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("MERIDIAN_") || name.matches(".*JAVA.*_OPTIONS"));
    return builder;
  }

  /// Where the gateway reaches its node. With TLS, the host must be one that the node's certificate
  /// names.
  private static String hostOf(NodeConfig config, Optional<String> advertised) {
    String local = config.listen().isAnyAddress() ? "127.0.0.1" : config.listen().host();
    return config.tls().certificates().flatMap(_ -> advertised).orElse(local);
  }
}
