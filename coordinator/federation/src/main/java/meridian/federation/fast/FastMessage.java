package meridian.federation.fast;

import meridian.entry.Decision;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.TxnFormats;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.View;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;

/// The messages of the fast path. A request is named by the hash of its signed bytes.
public sealed interface FastMessage {
  /// Asks all replicas for a fast vote on a request of the sender.
  record FastRequest(SignedRequest request) implements FastMessage {}

  /// Promises that the sender votes tentatively for no conflicting request in this view (rule Y1).
  record TentativeVote(View view, Hash request, ReplicaSignature signature)
      implements FastMessage {}

  /// The vote that the chain will contain, provided that a quorum sends an equal one (rules Y2,
  /// Y3).
  record FastVote(View view, Hash request, Decision vote) implements FastMessage {}

  /// Asks a replica to store a note (a file's hash) until the chain records it, so that an accepted
  /// note is never lost (rule Y5).
  record StoreNote(Hash note) implements FastMessage {}

  /// Confirms that a note (a file's hash) is on the sender's disk or in its chain.
  record NoteStored(Hash note) implements FastMessage {}

  default boolean waitsForDisk() {
    return switch (this) {
      case TentativeVote _, FastVote _, NoteStored _ -> true;
      case FastRequest _, StoreNote _ -> false;
    };
  }

  static FastMessage read(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new FastRequest(FastPathCandidate.readRequest(in));
      case 2 -> new TentativeVote(View.read(in), Hash.read(in), ReplicaSignature.read(in));
      case 3 ->
          new FastVote(
              View.read(in),
              Hash.read(in),
              Decoder.decode(
                  in.bytes(FastPathCandidate.ENCODED_BYTES_MAX), TxnFormats::readVerdict));
      case 4 -> new StoreNote(Hash.read(in));
      case 5 -> new NoteStored(Hash.read(in));
      default -> throw new InvalidChain("unknown type of fast-path message");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case FastRequest(SignedRequest request) -> out.u8(1).bytes(Encoder.encode(request::write));
      case TentativeVote(View view, Hash request, ReplicaSignature signature) -> {
        view.write(out.u8(2));
        signature.write(out.hash(request));
      }
      case FastVote(View view, Hash request, Decision vote) -> {
        view.write(out.u8(3));
        out.hash(request).bytes(Encoder.encode(to -> TxnFormats.writeVerdict(vote, to)));
      }
      case StoreNote(Hash note) -> out.u8(4).hash(note);
      case NoteStored(Hash note) -> out.u8(5).hash(note);
    }
  }
}
