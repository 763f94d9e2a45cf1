package meridian.federation.archive;

import java.util.List;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.MerkleTree;

/// The messages between the archives of a shard.
public sealed interface ArchiveMessage {
  /// Reports that the sender has durably stored all segments through a height, either whole or as
  /// its share in this configuration.
  record Stored(int configuration, long through) implements ArchiveMessage {}

  /// Asks for the sealed segment that begins at a height.
  record Fetch(long from) implements ArchiveMessage {}

  record Reply(StoredSegment segment) implements ArchiveMessage {}

  /// Asks for the Merkle path of the header at `height` in the history of the header at `anchor`.
  record FetchPath(long height, long anchor) implements ArchiveMessage {}

  record PathReply(FetchPath request, List<Hash> path) implements ArchiveMessage {}

  /// Answers a request for blocks below the first that the sender keeps.
  record Pruned(long firstHeight) implements ArchiveMessage {}

  static ArchiveMessage read(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new Stored(in.i32(), in.u63());
      case 2 -> new Fetch(in.u63());
      case 3 -> new Reply(StoredSegment.read(in));
      case 40 -> new FetchPath(in.u63(), in.u63());
      case 41 ->
          new PathReply(
              new FetchPath(in.u63(), in.u63()), in.list(MerkleTree.PATH_MAX, Hash::read));
      case 42 -> new Pruned(in.u63());
      default -> throw new InvalidChain("unknown type of archive message");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case Stored stored -> out.u8(1).i32(stored.configuration).i64(stored.through);
      case Fetch fetch -> out.u8(2).i64(fetch.from);
      case Reply reply -> reply.segment.write(out.u8(3));
      case FetchPath fetch -> out.u8(40).i64(fetch.height).i64(fetch.anchor);
      case PathReply reply ->
          out.u8(41)
              .i64(reply.request.height)
              .i64(reply.request.anchor)
              .list(reply.path, Hash::write);
      case Pruned pruned -> out.u8(42).i64(pruned.firstHeight);
    }
  }
}
