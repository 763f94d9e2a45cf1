package meridian.federation.membership;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// The replicas of one shard in one configuration: one server of each member.
public final class Committee {
  private final SigningDomain domain;
  private final Configuration configuration;
  private final ShardId shard;
  private final List<NodeId> replicas;

  public Committee(SigningDomain domain, Configuration configuration, ShardId shard) {
    this.domain = domain;
    this.configuration = configuration;
    this.shard = shard;
    this.replicas =
        configuration.members().stream().map(member -> member.serverOf(shard).id()).toList();
  }

  public SigningDomain domain() {
    return domain;
  }

  public Configuration configuration() {
    return configuration;
  }

  public ShardId shard() {
    return shard;
  }

  /// Returns the replicas in the order of their members.
  public List<NodeId> replicas() {
    return replicas;
  }

  public boolean contains(NodeId server) {
    return replicas.contains(server);
  }

  public int quorum() {
    return configuration.quorum();
  }

  /// Returns f + 1, the smallest number of replicas that must include an honest one.
  public int weakQuorum() {
    return configuration.faultsMax() + 1;
  }

  /// Whether a view belongs to this configuration.
  public boolean governs(View view) {
    return view.configuration() == configuration.number();
  }

  /// Returns the leader of a view. Each configuration starts with a different leader. Otherwise a
  /// member could keep the lead by changing a key, which starts a new configuration (rule V4).
  public NodeId leader(View view) {
    return replicas.get(
        Math.floorMod(view.round() + view.configuration() + shard.number(), replicas.size()));
  }

  public Optional<PublicKey> keyOf(NodeId replica) {
    int index = replicas.indexOf(replica);
    return index < 0
        ? Optional.empty()
        : Optional.of(configuration.members().get(index).serverOf(shard).key());
  }

  /// Whether one of the replicas has signed a statement about this shard.
  public boolean verifies(String purpose, byte[] statement, ReplicaSignature signature) {
    Optional<PublicKey> key = keyOf(signature.server());
    if (key.isEmpty()) {
      return false;
    }
    if (!signature.isShared()) {
      return domain.verifies(key.get(), purpose, scoped(statement), signature.bytes());
    }
    return configuration.sharesSignatures()
        && signature
            .path()
            .flatMap(path -> path.statementAbove(message(purpose, statement), domain))
            .filter(
                round -> domain.verifies(key.get(), RoundPath.PURPOSE, round, signature.bytes()))
            .isPresent();
  }

  /// Whether all signatures are valid and come from a quorum of distinct replicas.
  public boolean verifiesQuorum(
      String purpose, byte[] statement, List<ReplicaSignature> signatures) {
    return signatures.size() >= quorum()
        && signatures.stream().map(ReplicaSignature::server).distinct().count() == signatures.size()
        && signatures.stream().allMatch(signature -> verifies(purpose, statement, signature));
  }

  /// Signs a statement about this shard.
  public ReplicaSignature sign(NodeId replica, Signer signer, String purpose, byte[] statement) {
    return new ReplicaSignature(replica, domain.sign(signer, purpose, scoped(statement)));
  }

  byte[] message(String purpose, byte[] statement) {
    return domain.message(purpose, scoped(statement));
  }

  private byte[] scoped(byte[] statement) {
    return new Encoder().i32(shard.number()).raw(statement).toBytes();
  }
}
