package meridian.federation.membership;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// The settings that all members of a federation must agree on. If they are invalid, the
/// constructor throws `InvalidChain` with a message for the operator.
///
/// @param number 0 for the first configuration, and one more for each successor
/// @param rulesVersion the version of the rules that validate entries
/// @param members the voting organizations, in the order in which they lead
/// @param learners the organizations that read and do not vote
/// @param splits the shard boundaries in ascending order; shard 1 ends at the first, shard 2 at the
///   second, and so on
/// @param dispersed whether replicas keep only erasure-coded shares of old blocks
/// @param partBytesMax the agreed limit on a transaction's size in one shard
public record Configuration(
    String cluster,
    int number,
    int rulesVersion,
    List<Member> members,
    List<Member> learners,
    List<Procedure> procedures,
    List<Key> splits,
    boolean dispersed,
    int partBytesMax,
    Quotas quotas,
    Peers peers) {
  public static final int PART_BYTES_DEFAULT = 12 * 1024 * 1024;

  /// A lower limit would not help a slow link, since small transactions form blocks of this size.
  public static final int PART_BYTES_MIN = 1024 * 1024;

  public static final int MEMBERS_MIN = 4;
  public static final int MEMBERS_MAX = 16;
  public static final int BYTES_MAX = 1024 * 1024;

  /// The first version of the validation rules, which a federation that was founded with them keeps
  /// until its members agree on later ones.
  public static final int RULES_FIRST = 1;

  public static final int RULES_LATEST = 3;

  static final int SHARDS_MAX = 4_096;

  public Configuration {
    members = List.copyOf(members);
    learners = List.copyOf(learners);
    procedures = List.copyOf(procedures);
    splits = List.copyOf(splits);
    CodecSupport.require(
        number >= 0 && number < Integer.MAX_VALUE, "a configuration's number is out of range");
    CodecSupport.require(
        members.size() >= MEMBERS_MIN && members.size() <= MEMBERS_MAX,
        "a federation needs 4 to 16 members, but has " + members.size());
    CodecSupport.require(
        procedures.size() <= Limits.PROCEDURES_MAX,
        "a federation has at most " + Limits.PROCEDURES_MAX + " procedures");
    CodecSupport.require(
        splits.size() < SHARDS_MAX, "a federation has at most " + SHARDS_MAX + " shards");
    for (Member member : members) {
      CodecSupport.require(
          !member.servers().isEmpty(), "member " + member.name() + " needs a server");
    }
    CodecSupport.require(
        partBytesMax >= PART_BYTES_MIN && partBytesMax <= PART_BYTES_DEFAULT,
        "max-transaction-size must be from 1MiB to 12MiB");
    CodecSupport.require(
        partBytesMax == PART_BYTES_DEFAULT || rulesVersion > RULES_FIRST,
        "max-transaction-size requires `rules: 2`");
    CodecSupport.require(
        quotas.isEmpty() || rulesVersion > RULES_FIRST, "a quota requires `rules: 2`");
    peers.check(cluster, rulesVersion, splits);
    List<Member> all = Stream.concat(members.stream(), learners.stream()).toList();
    requireDistinct("name", all.stream().map(Member::name));
    requireDistinct("member number", all.stream().map(Member::number));
    requireDistinct(
        "server", all.stream().flatMap(member -> member.servers().stream()).map(Server::id));
    requireDistinct("key", all.stream().flatMap(Configuration::keysOf));
    requireDistinct("procedure", procedures.stream().map(Procedure::name));
    Key previous = Key.EMPTY;
    for (Key split : splits) {
      CodecSupport.require(
          previous.compareTo(split) < 0, "the split keys must be in ascending order");
      previous = split;
    }
  }

  /// Creates a configuration with the default limit on transactions, and no quotas or peers.
  public Configuration(
      String cluster,
      int number,
      int rulesVersion,
      List<Member> members,
      List<Member> learners,
      List<Procedure> procedures,
      List<Key> splits,
      boolean dispersed) {
    this(
        cluster,
        number,
        rulesVersion,
        members,
        learners,
        procedures,
        splits,
        dispersed,
        PART_BYTES_DEFAULT,
        Quotas.NONE,
        Peers.NONE);
  }

  /// The number of faulty members that the federation tolerates, f.
  public int faultsMax() {
    return (members.size() - 1) / 3;
  }

  /// Returns the largest number of shards on one server. Per-server limits are divided by it, so
  /// that all replicas derive the same per-shard bounds (rule J7).
  public int shardsPerServer() {
    int servers = Integer.MAX_VALUE;
    for (Member member : members) {
      servers = Math.min(servers, member.servers().size());
    }
    return Math.ceilDiv(splits.size() + 1, servers);
  }

  /// Returns the quorum size. Any two quorums share an honest member.
  public int quorum() {
    return (members.size() + faultsMax()) / 2 + 1;
  }

  /// Whether one signature may cover several statements (rule A7).
  public boolean sharesSignatures() {
    return rulesVersion >= 2;
  }

  /// Returns the voting member with the given number.
  public Optional<Member> member(int memberNumber) {
    return members.stream().filter(member -> member.number() == memberNumber).findFirst();
  }

  /// The voting member that runs a server.
  public Optional<Member> memberOf(NodeId server) {
    for (Member member : members) {
      if (member.server(server).isPresent()) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  /// The servers of the voting members.
  public Stream<Server> servers() {
    return members.stream().flatMap(member -> member.servers().stream());
  }

  public Optional<Server> server(NodeId id) {
    return memberOf(id).flatMap(member -> member.server(id));
  }

  /// All shards, beginning with shard 0, which owns no keys and orders the configurations.
  public List<ShardId> shards() {
    return IntStream.rangeClosed(0, splits.size() + 1).mapToObj(ShardId::new).toList();
  }

  /// The keys of a shard; none for shard 0 or an unknown shard.
  public KeyRange range(ShardId shard) {
    int index = shard.number() - 1;
    if (index < 0 || index > splits.size()) {
      return KeyRange.NONE;
    }
    Key start = index == 0 ? Key.EMPTY : splits.get(index - 1);
    return index == splits.size() ? KeyRange.from(start) : KeyRange.of(start, splits.get(index));
  }

  /// Returns the next configuration, with `nextMembers` and otherwise the same settings.
  public Configuration successor(List<Member> nextMembers) {
    return new Configuration(
        cluster,
        number + 1,
        rulesVersion,
        nextMembers,
        learners,
        procedures,
        splits,
        dispersed,
        partBytesMax,
        quotas,
        peers);
  }

  /// Whether the limits on locks follow one schedule in all shards (rules Z8, Z9).
  public boolean schedulesLocks() {
    return rulesVersion > RULES_FIRST;
  }

  /// Whether each member has its own keys for the results of requests (rules U7 to U9).
  public boolean storesRequestResults() {
    return RULES_FIRST < rulesVersion;
  }

  /// Whether servers may use the recovery procedures and messages that `rules: 1` lacks.
  public boolean extendsRecovery() {
    return rulesVersion > RULES_FIRST;
  }

  /// Whether a slow leader's term ends early (rule V11).
  public boolean replacesSlowLeaders() {
    return rulesVersion > RULES_FIRST;
  }

  /// Whether the shards count each member's bytes, and can be pruned (rules J10, T32).
  public boolean managesSpace() {
    return rulesVersion > RULES_FIRST;
  }

  /// Whether an entry may cite a commit proof or a signature that its block has already stated
  /// (rule Z10).
  public boolean citesProofs() {
    return rulesVersion >= 3;
  }

  /// Whether a member without reserve may still consent to pruning, at intervals (rule J11).
  public boolean prunesWithoutReserve() {
    return rulesVersion >= 3;
  }

  /// Whether [PeerKeys] are reserved for messages between federations (rule Z20).
  public boolean reservesPeerKeys() {
    return rulesVersion >= 3;
  }

  /// Whether a key change waits until the server's shards are known to commit (rule D21).
  public boolean guardsKeyChanges() {
    return rulesVersion >= 3;
  }

  /// Whether a vote pays only for the barred keys that it really visits (rule Z14).
  public boolean indexesBarredKeys() {
    return rulesVersion >= 3;
  }

  public Configuration withQuotas(Quotas agreed) {
    return withOptions(partBytesMax, agreed, peers);
  }

  public Configuration withPeers(Peers agreed) {
    return withOptions(partBytesMax, quotas, agreed);
  }

  private Configuration withOptions(int partBytes, Quotas agreed, Peers named) {
    return new Configuration(
        cluster,
        number,
        rulesVersion,
        members,
        learners,
        procedures,
        splits,
        dispersed,
        partBytes,
        agreed,
        named);
  }

  public Configuration withRules(int version) {
    return new Configuration(
        cluster,
        number,
        version,
        members,
        learners,
        procedures,
        splits,
        dispersed,
        partBytesMax,
        quotas,
        peers);
  }

  /// Returns a cryptographically weak key, if any; the configuration must then be rejected. This
  /// check is too slow for the constructor.
  public Optional<PublicKey> weakKey(SignatureScheme scheme) {
    return keys().filter(scheme::isWeak).findFirst();
  }

  /// The members, and then the learners.
  public Stream<Member> organizations() {
    return Stream.concat(members.stream(), learners.stream());
  }

  /// The keys of all organizations and servers.
  public Stream<PublicKey> keys() {
    return organizations().flatMap(Configuration::keysOf);
  }

  /// Whether a server of a voting member has this key.
  public boolean hasVoter(NodeId server, PublicKey key) {
    return memberOf(server)
        .flatMap(member -> member.server(server))
        .filter(one -> one.key().equals(key))
        .isPresent();
  }

  /// The hash of the canonical encoding.
  public Hash hash() {
    return Hash.of(Encoder.encode(this::write));
  }

  public static Configuration read(Decoder in) {
    return Decoder.decode(in.bytes(BYTES_MAX), Configuration::readFields);
  }

  public void write(Encoder out) {
    var fields = new Encoder();
    CodecSupport.writeText(cluster, fields);
    fields.i32(number).i32(rulesVersion).list(members, Member::write).list(learners, Member::write);
    fields
        .list(procedures, Procedure::write)
        .list(splits, (key, to) -> to.key(key))
        .flag(dispersed);
    // Defaults are omitted, so that adding a field does not change the hashes of signed
    // configurations.
    if (!peers.isEmpty()) {
      peers.write(fields.i32(Peers.TAG));
    }
    if (!quotas.isEmpty()) {
      quotas.write(fields.i32(Quotas.TAG));
    }
    if (partBytesMax != PART_BYTES_DEFAULT) {
      fields.i32(partBytesMax);
    }
    byte[] bytes = fields.toBytes();
    CodecSupport.require(
        bytes.length <= BYTES_MAX, "a configuration with its procedures must fit in 1 MiB");
    out.bytes(bytes);
  }

  private static Configuration readFields(Decoder in) {
    return new Configuration(
            CodecSupport.readText(in),
            in.i32(),
            in.i32(),
            in.list(MEMBERS_MAX, Member::read),
            in.list(Member.NUMBER_MAX, Member::read),
            in.list(Limits.PROCEDURES_MAX, Procedure::read),
            in.list(SHARDS_MAX, Decoder::key),
            in.flag())
        .readLimits(in);
  }

  private Configuration readLimits(Decoder in) {
    if (!in.hasMore()) {
      return this;
    }
    int next = in.i32();
    if (next == Peers.TAG && peers.isEmpty() && quotas.isEmpty()) {
      return withPeers(Peers.read(in)).readLimits(in);
    }
    if (next == Quotas.TAG && quotas.isEmpty()) {
      return withQuotas(Quotas.read(in)).readLimits(in);
    }
    CodecSupport.require(next != PART_BYTES_DEFAULT, "a configuration spells out a default");
    return withOptions(next, quotas, peers);
  }

  private static Stream<PublicKey> keysOf(Member member) {
    return Stream.concat(Stream.of(member.key()), member.servers().stream().map(Server::key));
  }

  private static void requireDistinct(String what, Stream<?> items) {
    var seen = new TreeSet<String>();
    items.forEach(
        item ->
            CodecSupport.require(
                seen.add(item.toString()), "the " + what + " " + item + " occurs twice"));
  }
}
