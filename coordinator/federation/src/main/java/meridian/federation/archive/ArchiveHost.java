package meridian.federation.archive;

import java.util.List;
import java.util.Optional;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.membership.Committee;
import meridian.model.NodeId;

/// The network, storage and chain state that a replica provides to its [Archive].
public interface ArchiveHost {
  NodeId self();

  /// Returns the memory budget that all archives of the server share.
  ArchiveBudget budget();

  /// Returns the committee as of the last applied block.
  Committee committee();

  Header applied();

  /// Checks a proof of this shard with the keys of the configuration that it names.
  boolean isValid(CommitProof proof);

  /// Returns the committed block at `height`, if it is still stored individually.
  Optional<CommittedBlock> committed(long height);

  /// Returns the first header at or above `height` that is stored individually, or else the applied
  /// one.
  Header anchorFor(long height);

  /// Stores the headers of a segment that a state transfer skipped, and those blocks whose votes
  /// other shards may still need proof of.
  void restore(Segment segment);

  /// Deletes the individual blocks of a segment, unless a restart or another shard may need them.
  boolean tryRelease(Segment segment);

  /// Returns the first height that the members have agreed to keep.
  long agreedFirstHeight();

  /// Deletes some individual blocks below a height, unless a restart may need them. Returns whether
  /// none is left.
  boolean tryDeleteBelow(long height);

  /// Whether the state is being flushed, so that no blocks can be released.
  boolean isFlushing();

  void send(NodeId to, ArchiveMessage message);

  /// Answers a replica that is catching up.
  void sendChain(NodeId to, List<CommittedBlock> chain);

  void reportWrongShare(NodeId sender);
}
