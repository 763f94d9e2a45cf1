package meridian.federation.membership;

import java.util.List;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.ShardId;
import meridian.model.Value;

/// What one federation keeps of another's configuration: the members with their keys and addresses,
/// and the shards. It names no peers, so configurations never nest.
public record Roster(
    String cluster, int number, int rulesVersion, List<Member> members, List<Key> splits) {
  public Roster {
    members = List.copyOf(members);
    splits = List.copyOf(splits);
    var _ = configuration(cluster, number, rulesVersion, members, splits); // validates them
  }

  public static Roster of(Configuration configuration) {
    return new Roster(
        configuration.cluster(),
        configuration.number(),
        configuration.rulesVersion(),
        configuration.members().stream()
            .map(one -> reduced(one, one.authority(), one.servers()))
            .toList(),
        configuration.splits());
  }

  /// Returns only what is needed to verify certificates, which is small enough for every entry.
  public Roster signers() {
    return new Roster(
        cluster,
        number,
        rulesVersion,
        members.stream()
            .map(
                one ->
                    reduced(
                        one,
                        Value.EMPTY,
                        one.servers().stream()
                            .map(server -> new Server(server.id(), server.key(), "", "", 0, 0))
                            .toList()))
            .toList(),
        List.of());
  }

  private static Member reduced(Member member, Value authority, List<Server> servers) {
    return new Member(member.number(), member.name(), member.key(), authority, List.of(), servers);
  }

  /// Returns a configuration with these members and shards. Its hash identifies nothing.
  public Configuration configuration() {
    return configuration(cluster, number, rulesVersion, members, splits);
  }

  private static Configuration configuration(
      String cluster, int number, int rulesVersion, List<Member> members, List<Key> splits) {
    return new Configuration(
        cluster, number, rulesVersion, members, List.of(), List.of(), splits, false);
  }

  /// Returns the shard in which this federation keeps its messages to and from a peer.
  public ShardId shardOf(String peer) {
    Key first = PeerKeys.of(peer).start();
    return new ShardId(1 + (int) splits.stream().filter(one -> one.compareTo(first) <= 0).count());
  }

  public static Roster read(Decoder in) {
    return new Roster(
        CodecSupport.readText(in),
        in.i32(),
        in.i32(),
        in.list(Configuration.MEMBERS_MAX, Member::read),
        in.list(Configuration.SHARDS_MAX, Decoder::key));
  }

  public void write(Encoder out) {
    CodecSupport.writeText(cluster, out);
    out.i32(number).i32(rulesVersion).list(members, Member::write);
    out.list(splits, (key, to) -> to.key(key));
  }
}
