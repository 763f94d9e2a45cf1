package meridian.txn;

import meridian.model.TxnId;

/// Internal: marks a transaction id with the organization of a federation that the client uses, so
/// that no other organization answers for it (rule U3). Organization 0 stands for none.
public final class OrganizationIds {
  /// Above the clock readings that servers use as sequence numbers.
  private static final long MARK = 1L << 62;

  private static final int COUNTER_BITS = 46;

  private OrganizationIds() {}

  /// The sequence number of a client's transaction.
  public static long sequence(int organization, long counter) {
    return organization == 0 ? counter : MARK | ((long) organization << COUNTER_BITS) | counter;
  }

  public static int organizationOf(TxnId txn) {
    return txn.sequence() < MARK ? 0 : (int) ((txn.sequence() - MARK) >>> COUNTER_BITS);
  }
}
