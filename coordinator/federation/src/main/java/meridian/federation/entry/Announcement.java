package meridian.federation.entry;

import java.util.List;
import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Value;

/// What a shard states to a peer federation: the batch that awaits an acknowledgement, and what it
/// has received. Nobody submits it: it follows from the chain, and ends a block (rule Z22).
///
/// @param destination the hash of the peer's first configuration
/// @param round counts the announcements to this peer
/// @param first the number of the first message that the peer has not acknowledged
/// @param count how many messages the batch has; 0 if there is none
/// @param digest the hash of the batch
/// @param received the number of the peer's last message in the inbox
/// @param followed the number of the peer's newest configuration in this chain
/// @param wantsReply whether the peer has yet to acknowledge a batch or a configuration
public record Announcement(
    Hash destination,
    long round,
    long first,
    int count,
    Hash digest,
    long received,
    int followed,
    boolean wantsReply)
    implements Submission {
  static final int TAG = 20;

  public static boolean isAnnouncement(Value leaf) {
    return leaf.size() > 0 && leaf.unsafeBytes()[0] == TAG;
  }

  /// Returns the announcements among the leaves of a valid block.
  public static List<Announcement> allIn(List<Value> leaves) {
    return leaves.stream()
        .filter(Announcement::isAnnouncement)
        .map(leaf -> (Announcement) Entry.decode(leaf).submission())
        .toList();
  }

  public Value leaf() {
    return new Entry(this, Optional.empty()).encode();
  }

  static Announcement readFields(Decoder in) {
    return new Announcement(
        Hash.read(in),
        in.u63(),
        in.u63(),
        in.count(PeerMessage.BATCH_MAX),
        Hash.read(in),
        in.u63(),
        in.count(Integer.MAX_VALUE - 1),
        in.flag());
  }

  void writeFields(Encoder out) {
    out.hash(destination).i64(round).i64(first).i32(count).hash(digest);
    out.i64(received).i32(followed).flag(wantsReply);
  }
}
