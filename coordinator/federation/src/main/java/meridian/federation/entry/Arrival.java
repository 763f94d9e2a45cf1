package meridian.federation.entry;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.membership.Roster;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Write;

/// A peer's certified [Announcement], with the writes that follow from it. Its verdict is a commit
/// if it writes, and a NO if a lock is in the way.
///
/// @param messages the announced batch; none if the inbox does not take it
/// @param acknowledged the names of the outgoing messages that the announcement acknowledges. A
///   learner has no other way to know them
public record Arrival(
    Hash source,
    Roster signers,
    ProvenAnnouncement proven,
    List<PeerMessage> messages,
    List<Key> acknowledged)
    implements PeerSubmission {
  public Arrival {
    messages = List.copyOf(messages);
    acknowledged = List.copyOf(acknowledged);
  }

  public Announcement announcement() {
    return proven.announcement();
  }

  @Override
  public boolean isAuthentic(SigningDomain own) {
    Announcement announced = announcement();
    return announced.destination().equals(own.federation())
        && (messages.isEmpty()
            || (messages.size() == announced.count()
                && PeerMessage.digest(messages).equals(announced.digest())))
        && proven.isValid(sourceDomain(own), signers);
  }

  /// Returns the puts into the inbox and the deletions from the outbox, in the order of their keys.
  public List<Write> writes() {
    List<Write> writes = new ArrayList<>();
    long number = announcement().first();
    for (PeerMessage message : messages) {
      writes.add(
          new Write.Put(PeerKeys.incoming(peer(), number++, message.name()), message.body()));
    }
    acknowledged.stream()
        .sorted()
        .forEach(name -> writes.add(new Write.Delete(PeerKeys.outgoing(peer(), name))));
    return writes;
  }

  static Arrival readFields(Decoder in) {
    return new Arrival(
        Hash.read(in),
        Roster.read(in),
        ProvenAnnouncement.read(in),
        PeerMessage.readBatch(in),
        in.list(PeerMessage.BATCH_MAX, PeerMessage::readName));
  }

  void writeFields(Encoder out) {
    signers.write(out.hash(source));
    proven.write(out);
    out.list(messages, PeerMessage::write).list(acknowledged, (name, to) -> to.key(name));
  }
}
