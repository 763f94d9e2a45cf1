package meridian.server;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import meridian.cert.NodeKey;
import meridian.identity.NodeIdentity;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.net.HostPort;
import meridian.runtime.Cluster;
import meridian.runtime.NodeAdmission;
import meridian.runtime.grpc.JoinCall;
import meridian.runtime.grpc.NodeServer;
import meridian.storage.lmdb.DataDirectory;
import meridian.tls.Certificates;
import meridian.tls.Credentials;
import meridian.tls.TlsFiles;

/// A server that was not among the first of its cluster: what it was told when it joined, which it
/// keeps in its data directory.
///
/// @param self where it was reached then
/// @param clusterFile that the cluster began with
/// @param identity of its disk, and of the cluster as it was then
record Joined(Cluster.Member self, String clusterFile, NodeIdentity identity) {
  static final String JOIN = "join";
  static final String REGION = "region";

  private static final String FILE = "JOINED";
  private static final String DISK = "disk";
  private static final String IDENTITY = "identity";
  private static final String KEY = "key";

  /// What the directory of a server says that has joined.
  static Optional<Joined> of(Path data) {
    return DataDirectory.kept(data, FILE)
        .map(JsonObject::new)
        .filter(json -> json.containsKey("node"))
        .map(
            json ->
                new Joined(
                    new Cluster.Member(
                        MapFile.node(json.getString("node")),
                        new RegionId(json.getString("region")),
                        json.getString("host"),
                        json.getInteger("port")),
                    json.getString("cluster"),
                    NodeIdentity.member(
                        MapFile.node(json.getString("node")),
                        json.getLong(DISK),
                        json.getLong(IDENTITY, 0L))));
  }

  /// The key that a server has joined with, unless an earlier release did that.
  static Optional<NodeKey> key(Path data) {
    return DataDirectory.kept(data, FILE)
        .map(text -> new JsonObject(text).getString(KEY))
        .map(NodeKey::of);
  }

  /// Has a server join, if it was told to and has not yet.
  ///
  /// @throws BadConfig if it was told something wrong
  /// @throws IOException if nobody lets it in
  static void joinIfTold(Overlay told) throws BadConfig, IOException {
    List<String> complaints = new ArrayList<>();
    Section top =
        new Section(
            told.merged(List.of(JOIN, REGION, "node", "data", "listen", TlsConfig.FILES)),
            complaints);
    if (!top.has(JOIN)) {
      return;
    }
    List<HostPort> servers = servers(top);
    NodeId number = top.number("node", 1, NodeId.SERVER_MAX).map(NodeId::new).orElse(NodeId.NONE);
    Optional<String> region = top.required(REGION, "a new server wants the region it stands in");
    Optional<Path> data = top.path("data", "a server wants a data directory");
    Optional<HostPort> listen = top.address("listen");
    if (listen.isEmpty()) {
      top.complain("listen", "a new server wants HOST:PORT, where the others reach it");
    } else if (listen.get().isAnyAddress()) {
      top.complain("listen", "want the address by which the others reach this server");
    }
    TlsFiles files = TlsFiles.parse(top.joined(TlsConfig.FILES), top.folder(TlsConfig.FILES));
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
    if (of(data.orElseThrow()).isEmpty()) {
      join(servers, number, new RegionId(region.orElseThrow()), listen.get(), data.get(), files);
    }
  }

  private static List<HostPort> servers(Section top) {
    try {
      return Stream.of(top.text(JOIN, "").split(",", -1))
          .map(String::strip)
          .map(HostPort::parse)
          .toList();
    } catch (IllegalArgumentException wrong) {
      top.complain(JOIN, String.valueOf(wrong.getMessage()));
      return List.of();
    }
  }

  private static void join(
      List<HostPort> servers,
      NodeId number,
      RegionId region,
      HostPort listen,
      Path data,
      TlsFiles files)
      throws IOException {
    Logging.toStandardError();
    JsonObject kept =
        DataDirectory.kept(data, FILE).map(JsonObject::new).orElseGet(Joined::newDisk);
    // Before it asks: the answer may be lost.
    DataDirectory.keepSecret(data, FILE, kept.encode());
    var wanted =
        new NodeAdmission.Request(
            region, listen.host(), listen.port(), kept.getLong(DISK), NodeAdmission.Replaces.NONE);
    NodeAdmission.Welcome welcome = ask(servers, wanted, number, files);
    NodeAdmission.Granted granted = welcome.granted();
    kept.put("node", granted.node().toString())
        .put("region", region.name())
        .put("host", listen.host())
        .put("port", listen.port())
        .put(IDENTITY, welcome.cluster())
        .put("cluster", granted.clusterFile());
    DataDirectory.keepSecret(data, FILE, kept.encodePrettily());
  }

  private static JsonObject newDisk() {
    NodeKey key = NodeKey.generate();
    return JsonObject.of(DISK, key.fingerprint(), KEY, key.secret());
  }

  /// Asks one server after the other, until one lets it in.
  private static NodeAdmission.Welcome ask(
      List<HostPort> servers, NodeAdmission.Request wanted, NodeId number, TlsFiles files)
      throws IOException {
    Optional<Credentials> certificates =
        files.isNone() ? Optional.empty() : Optional.of(Certificates.open(files).current());
    List<String> refusals = new ArrayList<>();
    Vertx vertx = NodeServer.vertx(1);
    try {
      for (HostPort server : servers) {
        try {
          return JoinCall.ask(vertx, server, wanted, number, certificates)
              .toCompletionStage()
              .toCompletableFuture()
              .join();
        } catch (CompletionException refused) {
          String why =
              Optional.ofNullable(refused.getCause())
                  .map(Throwable::getMessage)
                  .orElse("it gives no reason");
          refusals.add("%s does not let this server join: %s".formatted(server, why));
        }
      }
    } finally {
      vertx.close();
    }
    throw new IOException(String.join("; ", refusals));
  }

  NodeId node() {
    return self.id();
  }
}
