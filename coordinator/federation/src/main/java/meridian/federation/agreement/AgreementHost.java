package meridian.federation.agreement;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.federation.block.Block;
import meridian.federation.block.BlockVote;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Header;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.model.NodeId;

/// The network and the disk of one replica.
public interface AgreementHost {
  /// Sends a message to a replica, possibly this one, over an authenticated channel. If
  /// [AgreementMessage#waitsForDisk] holds, it is sent only after all earlier records are durable,
  /// so that a crash cannot erase a vote that peers have seen (rule A4).
  void send(NodeId to, AgreementMessage message);

  /// Signs a vote, at once or in a later step. The delay is equivalent to one in the network, since
  /// the replica has already recorded the vote (rule A8).
  void sign(Committee committee, BlockVote vote, Consumer<ReplicaSignature> whenSigned);

  /// Persists a record. Records become durable in call order, and the records of one step
  /// atomically.
  void persist(AgreementRecord record);

  /// The committed block at a height, if it is stored.
  Optional<CommittedBlock> committed(long height);

  /// A block that was persisted as accepted, and whose height is not committed.
  Block accepted(Header header);

  /// Reports valid evidence, once per culprit and configuration unless the replica restarts.
  void report(Evidence evidence);
}
