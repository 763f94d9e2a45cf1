package meridian.config;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Optional;
import meridian.cert.NodeKey;
import meridian.identity.Epoch;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.NodeAdmission;
import meridian.storage.lmdb.DataDirectory;

/// The result of joining a running cluster, which the new server stores in its data directory.
///
/// @param self the server, with its address at the time of joining
/// @param clusterFile the text of the cluster's initial cluster file
/// @param identity the identities of its disk and of the cluster at the time of joining
/// @param replaces the server that it has asked to replace by name, or `NodeId.NONE`
public record JoinRecord(
    Cluster.Member self, String clusterFile, NodeIdentity identity, NodeId replaces) {
  private static final String FILE = "JOINED";
  private static final String DISK = "disk";
  private static final String IDENTITY = "identity";
  private static final String EPOCH = "epoch";
  private static final String KEY = "key";
  private static final String KEEPS_NUMBER = "keeps-number";

  /// Reads the record from a data directory; empty unless the server has completed a join.
  public static Optional<JoinRecord> of(Path data) {
    return readStored(data).filter(json -> json.containsKey("node")).map(JoinRecord::read);
  }

  private static JoinRecord read(JsonObject json) {
    NodeId node = MapFile.node(json.getString("node"));
    return new JoinRecord(
        new Cluster.Member(
            node,
            new RegionId(json.getString("region")),
            json.getString("host"),
            json.getInteger("port")),
        json.getString("cluster"),
        NodeIdentity.member(node, json.getLong(DISK), json.getLong(IDENTITY, 0L))
            .in(Epoch.decode(json.getString(EPOCH, Epoch.FIRST.encode()))),
        new NodeId(json.getLong(JoinOptions.REPLACES, 0L)));
  }

  private static Optional<JsonObject> readStored(Path data) {
    return ChecksummedJson.read(data, FILE);
  }

  /// Returns the key with which the server joined; empty if its record has none.
  public static Optional<NodeKey> key(Path data) {
    return readStored(data).map(json -> json.getString(KEY)).map(NodeKey::of);
  }

  /// Generates and stores the server's key, unless the data directory has one. Call this before
  /// sending the join request. If the response is lost, the retry then presents the same key, and
  /// the cluster assigns the same node id.
  ///
  /// @return the identity of the disk
  public static long prepare(Path data) {
    JsonObject json = readStored(data).orElseGet(JoinRecord::newDisk);
    // The record gets its checksum when it is complete.
    DataDirectory.writeSecretFile(data, FILE, json.encode());
    return json.getLong(DISK);
  }

  private static JsonObject newDisk() {
    NodeKey key = NodeKey.generate();
    return JsonObject.of(DISK, key.fingerprint(), KEY, key.secret());
  }

  /// Records that the cluster cannot admit a new server yet, and needs this one under its old
  /// number.
  public static void keepNumber(Path data) {
    DataDirectory.writeSecretFile(
        data, FILE, readStored(data).orElseThrow().put(KEEPS_NUMBER, true).encode());
  }

  public static boolean keepsNumber(Path data) {
    return readStored(data).filter(json -> json.containsKey(KEEPS_NUMBER)).isPresent();
  }

  /// Stores the cluster's response to the join request.
  public static void complete(
      Path data,
      RegionId region,
      HostPort address,
      NodeAdmission.Replaces replaces,
      NodeAdmission.Welcome welcome) {
    JsonObject json =
        readStored(data)
            .orElseThrow()
            .put("node", welcome.granted().node().toString())
            .put("region", region.name())
            .put("host", address.host())
            .put("port", address.port())
            .put(IDENTITY, welcome.cluster())
            .put(EPOCH, welcome.epoch().encode())
            .put("cluster", welcome.granted().clusterFile());
    if (replaces instanceof NodeAdmission.Replaces.Server(NodeId lost)) {
      json.put(JoinOptions.REPLACES, lost.number());
    }
    DataDirectory.writeSecretFile(data, FILE, ChecksummedJson.withChecksum(json.encodePrettily()));
  }

  NodeId node() {
    return self.id();
  }
}
