package meridian.federation.archive;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.archive.ArchiveMessage.FetchPath;
import meridian.federation.block.Header;
import meridian.ledger.format.InvalidChain;
import meridian.model.NodeId;

/// Checks one peer's whole segment against the history root of a header that this replica has
/// applied (rule T31).
final class SegmentAuthenticator {
  private record Inquiry(Header last, Header anchor) {
    FetchPath request() {
      return new FetchPath(last.height(), anchor.height());
    }
  }

  private final ArchiveHost host;
  private final Map<NodeId, Inquiry> inquiries = new TreeMap<>();

  /// The last header of each peer's segment, once it is known to be in the chain.
  private final Map<NodeId, Header> proven = new TreeMap<>();

  SegmentAuthenticator(ArchiveHost host) {
    this.host = host;
  }

  /// Asks a peer to prove the last header of its segment, unless this replica has that header.
  void inquire(NodeId peer, StoredSegment reply) {
    if (!(reply.content() instanceof StoredSegment.Whole)) {
      return;
    }
    var inquiry = new Inquiry(reply.proof().header(), host.anchorFor(reply.through()));
    if (inquiry.last.equals(inquiry.anchor)) {
      proven.put(peer, inquiry.last);
    } else if (host.committee().configuration().extendsRecovery()) {
      inquiries.put(peer, inquiry);
      host.send(peer, inquiry.request());
    }
  }

  void receive(NodeId from, ArchiveMessage.PathReply reply) {
    Inquiry inquiry = inquiries.get(from);
    if (inquiry != null && inquiry.request().equals(reply.request())) {
      inquiries.remove(from);
      if (inquiry.anchor.includes(inquiry.last, reply.path())) {
        proven.put(from, inquiry.last);
      }
    }
  }

  /// Returns the peer's segment if it is authentic. Each proof allows one attempt, which bounds the
  /// decoding work.
  Optional<Segment> take(NodeId peer, StoredSegment reply) {
    if (!reply.proof().header().equals(proven.remove(peer)) || !host.isValid(reply.proof())) {
      return Optional.empty();
    }
    try {
      return reply
          .whole()
          .filter(segment -> segment.from() == reply.summary().from())
          .filter(OpenSegment::isCutCorrectly);
    } catch (InvalidChain forged) {
      host.reportWrongShare(peer);
      return Optional.empty();
    }
  }
}
