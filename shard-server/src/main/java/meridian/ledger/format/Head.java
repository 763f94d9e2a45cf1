package meridian.ledger.format;

import java.util.List;
import java.util.function.Predicate;

/// The head of a chain: a block's certificate, and all changes of signers up to the set that signed
/// it.
public record Head(List<SignerHandover> handovers, Certificate certificate) {
  public Head {
    handovers = List.copyOf(handovers);
  }

  public Header header() {
    return certificate.header();
  }

  public SignerSet signers() {
    return SignerHandover.signersAfter(handovers);
  }

  /// Returns whether this head records a change to the same signer set as `handover`. If `handover`
  /// is endorsed, this head's change must be too. The lists of endorsers are not compared. If they
  /// had to match, one signer could add its endorsement to the head that an auditor saves, and
  /// correct exports would then fail verification against that head (rule T19).
  public boolean hasEquivalent(SignerHandover handover) {
    int index = handover.next().epoch() - 1;
    if (index < 0 || index >= handovers.size()) {
      return false;
    }
    SignerHandover own = handovers.get(index);
    return own.next().equals(handover.next()) && (own.isEndorsed() || !handover.isEndorsed());
  }

  /// Checks every signature.
  ///
  /// @param isTrusted decides on each unendorsed set: the first, and any after the loss of a quorum
  /// @throws InvalidChain naming the shard and block
  public void verify(Predicate<SignerSet> isTrusted) {
    SignerSet signers = SignerSet.NONE;
    for (SignerHandover handover : handovers) {
      handover.problemAfter(header().shard(), signers).ifPresent(this::reject);
      signers = handover.next();
      if (!handover.isEndorsed() && !isTrusted.test(signers)) {
        reject(
            "signer set "
                + signers.epoch()
                + " ("
                + signers.hash()
                + ") is neither trusted nor endorsed by earlier signers");
      }
    }
    certificate.problemUnder(signers).ifPresent(this::reject);
  }

  private void reject(String problem) {
    throw new InvalidChain(header().shard(), header().height(), problem);
  }

  public static Head read(Decoder in) {
    return new Head(
        in.list(SignerHandover.PER_CHAIN_MAX, SignerHandover::read), Certificate.read(in));
  }

  public void write(Encoder out) {
    certificate.write(out.list(handovers, SignerHandover::write));
  }
}
