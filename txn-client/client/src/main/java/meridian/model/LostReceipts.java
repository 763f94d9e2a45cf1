package meridian.model;

/// Internal: how coordinators and gateways treat request ids after a rebuild that may have lost
/// their receipts (rule N35).
public final class LostReceipts {
  /// The coordinator's refusal. Gateways of release 0.5.0 recognize it by this text.
  public static final String MESSAGE =
      "a rebuild may have lost the results of earlier requests, so for one hour a write with a requestId needs firstEpoch. Once no caller repeats requests from before the rebuild, an administrator can run `meridian admin recover --accept-repeats`";

  public static final Complaint REFUSAL =
      new Complaint(ErrorReason.INVALID_ARGUMENT, MESSAGE, RefusalDetail.Plain.LOST_RECEIPTS);

  private LostReceipts() {}

  public static boolean isReceipt(Key key) {
    return UserSpace.RECEIPTS.matches(key, String.class);
  }

  /// An unused key that a gateway deletes to show that it has checked a request's epoch.
  public static Key epochProof(Key receipt) {
    return receipt.next();
  }
}
