package meridian.dev;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.config.FederationSection;
import meridian.federation.membership.Configuration;
import meridian.federation.server.FederatedDataDirectory;
import meridian.federation.server.MemberFiles;
import meridian.ledger.format.PublicKey;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.FreePorts;
import meridian.runtime.Cluster;

/// The settings of a new federation on this machine. Member `org<i>` runs server `i`, and may write
/// every key.
///
/// @param regions the regions, assigned to the members round-robin
/// @param firstPort the first server's client port; if empty, any free ports are used
/// @param procedures the files with the agreed procedures
public record FederationPlan(
    int members,
    int shards,
    List<String> regions,
    Optional<Integer> firstPort,
    boolean hasTls,
    List<Path> procedures) {
  private static final String CLUSTER = "dev";
  private static final String HOST = "127.0.0.1";

  /// Creates the keys, the data directories and the cluster file in a folder.
  public void create(Path folder) throws IOException {
    create(folder, HOST, "{spread: " + shards + "}");
  }

  /// Creates the federation's files with a custom host name and shard layout.
  ///
  /// @param shardsYaml the value of the cluster file's key `shards`
  public void create(Path folder, String host, String shardsYaml) throws IOException {
    Files.createDirectories(folder);
    String agreed = copyProcedures(folder);
    int port = firstPort.orElseGet(() -> freePorts(members));
    var text =
        new StringBuilder(
            "cluster: %s\nshards: %s\nfederation:\n  rules: %s\n  procedures: %s\n  members:\n"
                .formatted(CLUSTER, shardsYaml, Configuration.RULES_LATEST, agreed));
    var nodes = new StringBuilder("nodes:\n");
    for (int i = 0; i < members; i++) {
      var server =
          new Cluster.Member(
              new NodeId(i + 1), new RegionId(regions.get(i % regions.size())), host, port + i);
      MemberFiles files = filesOf(folder, "org" + (i + 1));
      if (hasTls) {
        files.certify(server);
      }
      text.append(
          "    - "
              + files.memberEntry(
                  Optional.of(folder.relativize(files.authorityFile())).filter(_ -> hasTls),
                  List.of("*"))
              + "\n");
      PublicKey key =
          FederatedDataDirectory.create(folder.resolve(server.id().toString())).publicKey();
      nodes.append(
          "  - "
              + files.nodeEntry(server, key, server.port() + FederationSection.PEER_PORT_OFFSET)
              + "\n");
    }
    Files.writeString(folder.resolve(DevOptions.CLUSTER_FILE), text.append(nodes));
  }

  private String copyProcedures(Path folder) throws IOException {
    List<String> entries = new ArrayList<>();
    for (Path file : procedures) {
      String name = "procedure" + (entries.size() + 1) + ".txt";
      Files.copy(file, folder.resolve(name));
      entries.add("{file: " + name + ", write: [\"*\"]}");
    }
    return entries.toString();
  }

  /// Finds `count` consecutive free client ports whose default peer ports are also free, and
  /// returns the first.
  public static int freePorts(int count) {
    List<Integer> offsets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      offsets.add(i);
      offsets.add(i + FederationSection.PEER_PORT_OFFSET);
    }
    try {
      return FreePorts.takeAtOffsets(offsets);
    } catch (IOException none) {
      throw new UncheckedIOException(none);
    }
  }

  static boolean arePortsFree(int first, int count) {
    return FreePorts.areFree(first, count)
        && FreePorts.areFree(first + FederationSection.PEER_PORT_OFFSET, count);
  }

  static MemberFiles filesOf(Path folder, String member) {
    return new MemberFiles(folder.resolve(member), CLUSTER, member);
  }
}
