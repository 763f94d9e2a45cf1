package meridian.federation.entry;

import java.util.Optional;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Gives a server a new key. Only the member that runs the server must authorize this; no quorum of
/// approvals is needed (rule D6).
///
/// @param possession a signature by the new key, which proves that the member holds the private
///   key. A key may occur only once in a configuration, so without this proof a member could block
///   its own replacement by registering its successor's public key as its own
public record Rekey(
    NodeId server, PublicKey key, Timestamp issued, Value signature, Value possession)
    implements ConfigurationChange {
  private static final String PURPOSE = "rekey";

  public static Rekey sign(
      SigningDomain domain, NodeId server, Signer serverKey, Timestamp issued, Signer memberKey) {
    byte[] statement = statement(server, serverKey.publicKey(), issued);
    return new Rekey(
        server,
        serverKey.publicKey(),
        issued,
        domain.sign(memberKey, PURPOSE, statement),
        domain.sign(serverKey, PURPOSE, statement));
  }

  private static byte[] statement(NodeId server, PublicKey key, Timestamp issued) {
    return new Encoder().i64(server.number()).value(key.bytes()).timestamp(issued).toBytes();
  }

  @Override
  public boolean isAdmissible(Committee committee) {
    SigningDomain domain = committee.domain();
    byte[] statement = statement(server, key, issued);
    Optional<Member> owner = committee.configuration().memberOf(server);
    return committee.shard().equals(ShardId.DIRECTORY)
        && owner.isPresent()
        && committee.configuration().keys().noneMatch(key::equals)
        && domain.verifies(owner.get().key(), PURPOSE, statement, signature)
        && isSignedByNewKey(domain)
        && !domain.scheme().isWeak(key);
  }

  public boolean isSignedByNewKey(SigningDomain domain) {
    return domain.verifies(key, PURPOSE, statement(server, key, issued), possession);
  }

  public Configuration applyTo(Configuration current) {
    return current.successor(
        current.members().stream()
            .map(member -> member.withKeys(one -> one.id().equals(server) ? key : one.key()))
            .toList());
  }

  public static Rekey readFields(Decoder in) {
    return new Rekey(
        new NodeId(in.u63()), PublicKey.read(in), in.timestamp(), in.value(), in.value());
  }

  public void writeFields(Encoder out) {
    key.write(out.i64(server.number()));
    out.timestamp(issued).value(signature).value(possession);
  }
}
