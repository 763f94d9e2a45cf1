package meridian.ledger;

import java.util.Optional;
import meridian.ledger.format.Certificate;
import meridian.ledger.format.Head;
import meridian.ledger.format.Header;
import meridian.ledger.format.SignerSet;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ChainRecorder;

/// Collects signatures of a leader's newest block, and announces the certificate to the other
/// signers. It needs a majority, so that one server cannot certify a fork (rule T7).
final class Certifier {
  /// The minimum interval between signature rounds. It bounds the cost of signing, however many
  /// blocks a busy shard produces.
  private static final long ROUND_MICROS = 250_000;

  /// A signature round is abandoned after this time. It might otherwise never finish: a signer that
  /// skipped the block by receiving a state transfer has no header of its own to sign.
  private static final long GIVE_UP_MICROS = 5_000_000;

  private static final long ANNOUNCE_MICROS = 1_000_000;

  private final ChainRecorder recorder;
  private final ChainArchive archive;
  private final IntervalTimer rounds = new IntervalTimer(ROUND_MICROS);
  private final IntervalTimer announcements = new IntervalTimer(ANNOUNCE_MICROS);
  private Optional<SignatureRound<Header>> round = Optional.empty();

  Certifier(ChainRecorder recorder, ChainArchive archive) {
    this.recorder = recorder;
    this.archive = archive;
  }

  void tick(Now now, Effects out) {
    SignerSet signers = recorder.signers();
    long newest = recorder.position().height() - 1;
    round = round.filter(open -> isUseful(open) && open.ageMicros(now) < GIVE_UP_MICROS);
    if (round.isEmpty() && !archive.isCertified(newest) && rounds.take(now)) {
      round =
          archive
              .header(newest)
              .map(header -> new SignatureRound<>(header, header.message(), signers, now));
    }
    if (round.isPresent()) {
      Header header = round.get().subject();
      round.get().ask(new LedgerMessage.SignRequest(header.shard(), header.height()), now, out);
    }
    if (announcements.take(now)) {
      archive.head().ifPresent(head -> announce(head, out));
    }
  }

  void on(LedgerMessage.Signed signed, Effects out) {
    if (round
        .filter(open -> isUseful(open) && open.subject().height() == signed.height())
        .isEmpty()) {
      return;
    }
    SignatureRound<Header> open = round.orElseThrow();
    open.add(signed.signature());
    if (open.isComplete()) {
      var head = new Head(recorder.handovers(), new Certificate(open.subject(), open.signatures()));
      archive.certify(head);
      announce(head, out);
    }
  }

  private boolean isUseful(SignatureRound<Header> open) {
    return open.isOf(recorder.signers()) && !archive.isCertified(open.subject().height());
  }

  private static void announce(Head head, Effects out) {
    head.signers()
        .servers()
        .forEach(server -> out.send(server, new LedgerMessage.Certified(head.certificate())));
  }
}
