package meridian.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.config.upgrade.TextSplits;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.runtime.Cluster;
import meridian.runtime.RegionMatrix;
import meridian.shard.ShardLayout;

/// The configuration that all nodes of a cluster must share: the initial nodes and shard layout.
///
/// ```yaml
/// cluster: shop
/// nodes:
///   - {id: 1, region: oregon, host: 10.0.0.1, port: 7101}
///   - {id: 2, region: belgium, host: 10.1.0.1, port: 7101}
///   - {id: 3, region: taiwan, host: 10.2.0.1, port: 7101}
/// shards:
///   spread: 6         # boundaries suited to typical keys; or: split: [g, n, t]
///   replicas: 3
/// directory: [1, 2, 3] # the nodes that store the shard map; by default, `replicas` nodes
/// leaders:
///   follow-load: true
/// clocks:             # if omitted, clocks may differ by any amount
///   bound: 10ms
/// ledger: true        # a signed history of all changes
/// ```
///
/// See [LeaderConfig] and [ClocksSection] for those two sections.
public record ClusterFile(
    String name,
    List<Cluster.Member> nodes,
    ShardLayout layout,
    LeaderConfig leaders,
    ClockBound clocks,
    boolean ledger,
    Optional<FederationFormat.Membership> federation) {
  /// The maximum numbers of nodes and of shards in a new cluster.
  static final int NODES_MAX = 1_000;

  static final int SHARDS_MAX = 1_000;

  private static final int REPLICAS_MAX = 9;
  private static final int REPLICAS_DEFAULT = 3;
  private static final int SHARDS_DEFAULT = 4;
  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  public ClusterFile {
    nodes = List.copyOf(nodes);
  }

  /// A cluster that is not a federation.
  public ClusterFile(
      String name,
      List<Cluster.Member> nodes,
      ShardLayout layout,
      LeaderConfig leaders,
      ClockBound clocks,
      boolean ledger) {
    this(name, nodes, layout, leaders, clocks, ledger, Optional.empty());
  }

  /// A cluster without a ledger.
  public ClusterFile(
      String name,
      List<Cluster.Member> nodes,
      ShardLayout layout,
      LeaderConfig leaders,
      ClockBound clocks) {
    this(name, nodes, layout, leaders, clocks, false);
  }

  /// A cluster without a clock bound.
  public ClusterFile(
      String name, List<Cluster.Member> nodes, ShardLayout layout, LeaderConfig leaders) {
    this(name, nodes, layout, leaders, ClockBound.NONE);
  }

  /// Reads a cluster file.
  ///
  /// @throws BadConfig with everything that is wrong with it
  public static ClusterFile read(Path file) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    Optional<ClusterFile> read =
        parse(file, complaints).flatMap(fields -> read(fields, complaints));
    if (read.isEmpty()) {
      throw new BadConfig(complaints);
    }
    return read.get();
  }

  /// Reads a cluster file when only its name and nodes matter. Accepts [TextSplits] too.
  ///
  /// @throws BadConfig listing all errors in the file
  public static ClusterFile readForNodes(Path file) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    return parse(file, complaints)
        .flatMap(fields -> withTextSplits(fields).or(() -> read(fields, complaints)))
        .orElseThrow(() -> new BadConfig(complaints));
  }

  /// Reads a cluster whose boundaries are [TextSplits]. Returns empty if the file is invalid in
  /// that syntax.
  static Optional<ClusterFile> withTextSplits(Yaml.Fields fields) {
    return fields.fields().containsKey(FederationFormat.SECTION)
        ? Optional.empty()
        : read(fields, TextSplits::convert, new ArrayList<>());
  }

  static Optional<Yaml.Fields> parse(Path file, List<String> complaints) {
    try {
      Path folder = Optional.ofNullable(file.getParent()).orElse(Path.of(""));
      return Optional.of(Yaml.parse(Yaml.read(file), file.toString(), folder));
    } catch (IOException unreadable) {
      complaints.add(file + ": the cluster file cannot be read: " + explain(unreadable));
    } catch (BadConfig bad) {
      complaints.addAll(bad.errors());
    }
    return Optional.empty();
  }

  public static String explain(IOException failure) {
    return switch (failure) {
      case NoSuchFileException missing -> "there is no such file";
      case CharConversionException utf16 -> String.valueOf(utf16.getMessage());
      case CharacterCodingException otherwise -> "it is not UTF-8: save it as UTF-8";
      default -> failure.toString();
    };
  }

  /// @return empty if any error was added to `complaints`
  static Optional<ClusterFile> read(Yaml.Fields fields, List<String> complaints) {
    return read(fields, UnaryOperator.identity(), complaints);
  }

  /// @param conversion is applied to each shard boundary before it is parsed
  static Optional<ClusterFile> read(
      Yaml.Fields fields, UnaryOperator<String> conversion, List<String> complaints) {
    return read(new ConfigSection(fields, complaints), conversion, complaints);
  }

  static Optional<ClusterFile> read(
      ConfigSection top, UnaryOperator<String> conversion, List<String> complaints) {
    int before = complaints.size();
    Optional<String> name = top.required("cluster", "a cluster requires a name");
    name.filter(n -> !NAME.matcher(n).matches())
        .ifPresent(
            n ->
                top.addError(
                    "cluster",
                    "expected up to 63 letters, digits, '.', '_' or '-', starting with a letter or digit"));
    Optional<FederationFormat.SectionReader> federated =
        top.has(FederationFormat.SECTION)
            ? FederationFormat.find().map(format -> format.sectionReader(top, complaints))
            : Optional.empty();
    List<Cluster.Member> nodes = nodes(top, federated);
    ConfigSection shards = top.subsection("shards");
    List<Key> splits = splits(shards, conversion);
    int replicas = replicas(shards, nodes.size());
    shards.rejectUnknownKeys();
    LeaderConfig leaders = LeaderConfig.read(top.subsection("leaders"));
    ConfigSection clocks = top.subsection("clocks");
    // Place no replicas if the file has errors so far: the nodes may be invalid.
    List<NodeId> directory = directory(top, nodes, complaints.size() == before ? replicas : 0);
    boolean ledger = top.flag("ledger", false);
    Optional<FederationFormat.Membership> federation =
        federated.flatMap(section -> section.read(name.orElse(""), shards, splits));
    top.rejectUnknownKeys();
    if (complaints.size() > before || federated.isPresent() != federation.isPresent()) {
      return Optional.empty();
    }
    ShardLayout layout = InitialPlacement.of(nodes, splits, replicas, directory);
    leaders.complaints(layout).forEach(what -> top.addError("leaders", what));
    ClockBound bound = ClocksSection.read(clocks, nodes, layout);
    return name.filter(n -> complaints.size() == before)
        .map(n -> new ClusterFile(n, nodes, layout, leaders, bound, ledger, federation));
  }

  private static List<Cluster.Member> nodes(
      ConfigSection top, Optional<FederationFormat.SectionReader> federation) {
    List<ConfigSection> sections = top.subsections("nodes");
    if (sections.isEmpty() || sections.size() > NODES_MAX) {
      top.addError("nodes", "expected 1 to " + NODES_MAX + " nodes");
    }
    List<String> regions = top.texts("regions");
    Set<NodeId> ids = new TreeSet<>();
    Set<HostPort> addresses = new LinkedHashSet<>();
    List<Cluster.Member> nodes = new ArrayList<>();
    for (ConfigSection section : sections) {
      Optional<Cluster.Member> read = node(section, regions);
      federation.ifPresent(federated -> federated.readNode(section, read));
      read.ifPresent(
          node -> {
            if (!ids.add(node.id())) {
              section.addError(
                  "id", node.id().number() + " is listed twice: node ids must be unique");
            }
            HostPort address = node.address();
            if (!addresses.add(address)) {
              section.addError("port", "two nodes are at " + address);
            }
            nodes.add(node);
          });
      section.rejectUnknownKeys();
    }
    return nodes;
  }

  /// @param regions the declared regions; empty to allow any region
  private static Optional<Cluster.Member> node(ConfigSection section, List<String> regions) {
    var id = section.required("id", 1, NodeId.SERVER_MAX, "a node requires an id");
    Optional<String> region = section.required("region", "a node requires a region");
    Optional<String> host = section.required("host", "a node requires a host");
    var port = section.required("port", 1, HostPort.PORT_MAX, "a node requires a port");
    host.flatMap(HostPort::complaintAbout).ifPresent(what -> section.addError("host", what));
    region
        .filter(name -> !regions.isEmpty() && !regions.contains(name))
        .ifPresent(
            name ->
                section.addError(
                    "region", "unknown region '" + name + "', expected one of " + regions));
    if (id.isEmpty() || region.isEmpty() || host.isEmpty() || port.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Cluster.Member(
            new NodeId(id.getAsLong()),
            new RegionId(region.get()),
            host.get(),
            (int) port.getAsLong()));
  }

  /// Returns the shard boundaries. A file must always yield the same boundaries, defaults included,
  /// because they are part of the identity stored in data directories.
  private static List<Key> splits(ConfigSection shards, UnaryOperator<String> conversion) {
    List<String> texts = shards.texts("split");
    List<String> said = Stream.of("spread", "split", "count").filter(shards::has).toList();
    if (said.size() > 1) {
      shards.addError(said.getLast(), "specify only one of " + String.join(" and ", said));
    }
    Optional<Long> spread = shards.number("spread", 1, SHARDS_MAX);
    long count = shards.number("count", SHARDS_DEFAULT, 1, SHARDS_MAX);
    if (spread.isPresent()) {
      return InitialPlacement.spread(spread.get().intValue());
    }
    if (!shards.has("split")) {
      return InitialPlacement.printable((int) count);
    }
    List<Key> splits = new ArrayList<>();
    for (String text : texts) {
      try {
        Key key = SplitSyntax.key(conversion.apply(text));
        Limits.complaintAbout(key).ifPresent(why -> shards.addError("split", why));
        if (!splits.isEmpty() && splits.getLast().compareTo(key) >= 0) {
          shards.addError("split", "'" + text + "' must be greater than the previous key");
        }
        splits.add(key);
      } catch (IllegalArgumentException invalid) {
        shards.addError("split", String.valueOf(invalid.getMessage()));
      }
    }
    return splits;
  }

  /// A key as text, or as `0x` and hexadecimal digits.
  public static Key key(String text) {
    return text.startsWith("0x")
        ? Key.wrap(HexFormat.of().parseHex(text.substring(2)))
        : Key.utf8(text);
  }

  private static int replicas(ConfigSection shards, int nodes) {
    long usual = Math.min(REPLICAS_DEFAULT, Math.max(1, nodes - (nodes + 1) % 2));
    long replicas = shards.number("replicas", usual, 1, REPLICAS_MAX);
    if (replicas % 2 == 0) {
      shards.addError(
          "replicas",
          replicas
              + " replicas survive no more failures than "
              + (replicas - 1)
              + ": expected an odd number");
    } else if (replicas > nodes && nodes > 0) {
      shards.addError(
          "replicas", replicas + " replicas require as many nodes, but the cluster has " + nodes);
    }
    return (int) replicas;
  }

  private static List<NodeId> directory(
      ConfigSection top, List<Cluster.Member> nodes, int replicas) {
    List<NodeId> named = new ArrayList<>();
    for (String text : top.texts("directory")) {
      Optional<NodeId> node =
          nodes.stream()
              .map(Cluster.Member::id)
              .filter(id -> String.valueOf(id.number()).equals(text.strip()))
              .findFirst();
      if (node.isEmpty()) {
        top.addError("directory", "'" + text + "' is not a node of this cluster");
      } else if (named.contains(node.get())) {
        top.addError("directory", "node " + text + " is listed twice");
      } else {
        named.add(node.get());
      }
    }
    if (!named.isEmpty() && named.size() % 2 == 0) {
      top.addError("directory", "expected an odd number of nodes, found " + named.size());
    }
    return named.isEmpty() ? InitialPlacement.members(nodes, 0, replicas) : named;
  }

  public Optional<Cluster.Member> node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /// Returns the nodes and their addresses, in the form that the runtime uses to connect.
  public Cluster cluster() {
    return new Cluster(nodes);
  }

  /// The same cluster with its nodes at other addresses.
  public ClusterFile at(Cluster addresses) {
    return new ClusterFile(name, addresses.members(), layout, leaders, clocks, ledger);
  }

  /// Describes a new cluster whose shard boundaries suit typical keys.
  public static ClusterFile create(
      String name, List<Cluster.Member> nodes, int shards, int replicas) {
    return create(name, nodes, shards, List.of(), replicas);
  }

  /// @param moreSplits boundaries above those of the `shards`, each of which adds a shard
  public static ClusterFile create(
      String name, List<Cluster.Member> nodes, int shards, List<Key> moreSplits, int replicas) {
    List<Key> splits = new ArrayList<>(InitialPlacement.spread(shards));
    splits.addAll(moreSplits);
    return create(name, nodes, splits, replicas);
  }

  /// Describes a new cluster with explicit boundaries: the start key of each shard except the
  /// first.
  public static ClusterFile create(
      String name, List<Cluster.Member> nodes, List<Key> splits, int replicas) {
    List<NodeId> directory = InitialPlacement.members(nodes, 0, replicas);
    return new ClusterFile(
        name, nodes, InitialPlacement.of(nodes, splits, replicas, directory), LeaderConfig.DEFAULT);
  }

  public ClusterFile withLedger() {
    return new ClusterFile(name, nodes, layout, leaders, clocks, true);
  }

  /// Returns a copy with other leader placement settings.
  public ClusterFile with(LeaderConfig other) {
    return new ClusterFile(name, nodes, layout, other, clocks, ledger);
  }

  /// Returns a copy with a clock bound: the operator guarantees that no two clocks ever differ by
  /// more than `millis`.
  ///
  /// @param distances the round-trip times between regions
  public ClusterFile withClockBound(long millis, RegionMatrix distances) {
    return new ClusterFile(
        name,
        nodes,
        layout,
        leaders,
        ClocksSection.of(millis, layout, new RoundTripEstimates(nodes, distances).betweenNodes()),
        ledger);
  }

  /// The shards that a new cluster starts with, as YAML comments.
  String describeShards() {
    return layout.map().shards().stream()
        .map(
            shard ->
                "#   "
                    + shard.id()
                    + " on "
                    + (federation.isPresent() ? "every member" : shard.replicas())
                    + ": "
                    + shard.range().describe())
        .collect(Collectors.joining("\n", "# initial shards:\n", "\n"));
  }

  /// Returns a `split` entry for the cluster file that yields these shard boundaries in every
  /// release.
  String splitYaml() {
    Stream<Key> starts = layout.map().shards().stream().map(shard -> shard.range().start());
    return "split: [" + SplitSyntax.hex(starts.skip(1)) + "]";
  }

  /// Formats this configuration as a cluster file.
  public String toYaml() {
    StringBuilder text = new StringBuilder("cluster: " + name + "\nnodes:\n");
    for (Cluster.Member node : nodes) {
      text.append(
          "  - {id: %d, region: %s, host: \"%s\", port: %d}\n"
              .formatted(node.id().number(), node.region(), node.host(), node.port()));
    }
    String directory =
        layout.directory().stream()
            .map(node -> String.valueOf(node.number()))
            .collect(Collectors.joining(", "));
    int replicas = layout.map().shards().getFirst().replicas().size();
    return text.append("shards: {" + splitYaml() + ", replicas: " + replicas + "}\n")
        .append("directory: [" + directory + "]\n")
        .append(leaders.toYaml())
        .append(ClocksSection.toYaml(clocks))
        .append(ledger ? "ledger: true\n" : "")
        .toString();
  }

  /// Returns the hash that two nodes compare when they connect. It excludes `ledger`, so that a
  /// rolling restart can enable it.
  public long hash() {
    StringBuilder text = new StringBuilder(canonical());
    nodes.forEach(node -> text.append(hashInput(node)).append('\n'));
    text.append(leaders.hashInput()).append(ClocksSection.toYaml(clocks));
    return hash(text.toString());
  }

  /// Returns the address as it is hashed. This text must be identical in all releases.
  private static String hashInput(Cluster.Member node) {
    String host = node.host();
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + node.port();
  }

  /// Returns the cluster identity that a data directory stores. It excludes addresses, leader
  /// placement and the clock bound, which may change while the cluster is stopped.
  public String identity() {
    return name + " " + HexFormat.of().toHexDigits(hash(canonical()));
  }

  private String canonical() {
    StringBuilder text = new StringBuilder("meridian cluster 1\n" + name + "\n");
    nodes.forEach(node -> text.append(node.id()).append(' ').append(node.region()).append('\n'));
    for (ShardMap.Shard shard : layout.shards()) {
      text.append(shard.id())
          .append(' ')
          .append(HexFormat.of().formatHex(shard.range().start().unsafeBytes()))
          .append(' ')
          .append(shard.replicas())
          .append('\n');
    }
    return text.toString();
  }

  private static long hash(String text) {
    byte[] digest = Sha256.start().digest(text.getBytes(StandardCharsets.UTF_8));
    return ByteBuffer.wrap(digest).getLong();
  }
}
