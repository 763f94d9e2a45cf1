package meridian.federation.archive;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;

/// What an archive needs from its replica.
public interface ArchiveHost {
  NodeId self();

  /// Shared by all shards of the server.
  ArchiveBudget budget();

  /// As of the applied block.
  Committee committee();

  Header applied();

  /// Checks a proof of this shard with the keys of the configuration that it names.
  boolean isValid(CommitProof proof);

  /// A block that is still stored individually.
  Optional<CommittedBlock> committed(long height);

  /// Stores what other shards may still need of a segment that a state transfer has skipped.
  void restore(Segment segment);

  /// Deletes the individual blocks of a segment, unless a restart or another shard may need them.
  boolean tryRelease(Segment segment);

  void send(NodeId to, ArchiveMessage message);

  /// Answers a replica that is catching up.
  void sendChain(NodeId to, List<CommittedBlock> chain);

  void wrongShare(NodeId sender);
}
