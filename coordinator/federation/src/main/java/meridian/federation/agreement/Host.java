package meridian.federation.agreement;

import java.util.Optional;
import meridian.federation.block.Block;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Header;
import meridian.model.NodeId;

/// The network and the disk of one replica.
public interface Host {
  /// Sends to a replica, possibly this one, over an authenticated channel. A message that waits for
  /// the disk leaves only when all earlier records are durable (rule A4).
  void send(NodeId to, AgreementMessage message);

  /// Makes records durable in the order of the calls, those of one step atomically.
  void persist(AgreementRecord record);

  /// The committed block at a height, if it is stored.
  Optional<CommittedBlock> committed(long height);

  /// A block that was persisted as accepted, and whose height is not committed.
  Block accepted(Header header);

  /// Reports valid evidence, once per culprit and configuration unless the replica restarts.
  void report(Evidence evidence);
}
