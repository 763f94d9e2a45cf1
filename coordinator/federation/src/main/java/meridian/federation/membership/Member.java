package meridian.federation.membership;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.PublicKey;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;

/// An organization in a federation.
///
/// @param number the member's number, from 1 to 127; it is part of transaction ids, so later
///   configurations keep it
/// @param key the public key that verifies the member's approvals and key changes; its private key
///   stays off the servers
/// @param authority the certificate of the member's TLS authority; empty without TLS
/// @param writable the prefixes of the keys that the member may write
public record Member(
    int number,
    String name,
    PublicKey key,
    Value authority,
    List<Key> writable,
    List<Server> servers) {
  public static final int NUMBER_MAX = 127;
  static final int PREFIXES_MAX = 1_000;
  private static final int SERVERS_MAX = 256;

  public Member {
    writable = List.copyOf(writable);
    servers = List.copyOf(servers);
    CodecSupport.require(
        number >= 1 && number <= NUMBER_MAX, "a member's number must be from 1 to " + NUMBER_MAX);
    CodecSupport.require(!name.isEmpty(), "a member needs a name");
    CodecSupport.require(
        writable.size() <= PREFIXES_MAX, name + " has more than " + PREFIXES_MAX + " prefixes");
    CodecSupport.require(
        servers.size() <= SERVERS_MAX, name + " has more than " + SERVERS_MAX + " servers");
  }

  /// Identifies the organization to its clients by the id of its first server, which never changes.
  /// Its member number can change when it joins.
  public int organization() {
    return Math.toIntExact(servers.getFirst().id().number());
  }

  /// The server that holds this member's replica of a shard.
  public Server serverOf(ShardId shard) {
    return servers.get(Math.floorMod(shard.number(), servers.size()));
  }

  public Optional<Server> server(NodeId id) {
    for (Server server : servers) {
      if (server.id().equals(id)) {
        return Optional.of(server);
      }
    }
    return Optional.empty();
  }

  public Member withServers(List<Server> replacements) {
    return new Member(number, name, key, authority, writable, replacements);
  }

  /// Returns a copy of this member with its servers' keys replaced.
  public Member withKeys(Function<Server, PublicKey> keyOf) {
    return withServers(
        servers.stream()
            .map(
                one ->
                    new Server(
                        one.id(),
                        keyOf.apply(one),
                        one.region(),
                        one.host(),
                        one.port(),
                        one.peerPort()))
            .toList());
  }

  public Member withNumber(int replacement) {
    return new Member(replacement, name, key, authority, writable, servers);
  }

  public static Member read(Decoder in) {
    return new Member(
        in.u8(),
        CodecSupport.readText(in),
        PublicKey.read(in),
        in.value(),
        in.list(PREFIXES_MAX, Decoder::key),
        in.list(SERVERS_MAX, Server::read));
  }

  public void write(Encoder out) {
    CodecSupport.writeText(name, out.u8(number));
    key.write(out);
    out.value(authority)
        .list(writable, (prefix, to) -> to.key(prefix))
        .list(servers, Server::write);
  }
}
