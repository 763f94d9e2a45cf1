package meridian.txn;

import meridian.model.TxnId;

/// Internal: in a federation, embeds in each transaction ID the organization through which the
/// client submits the transaction. Servers of other organizations refuse such an ID. They cannot
/// recognize the original request, so they might otherwise commit it twice or wrongly report it as
/// aborted (rule U3). Organization 0 stands for none.
public final class OrganizationIds {
  /// The bit that is set in a transaction's sequence number if an organization is embedded in it.
  /// Servers use clock readings as the sequence numbers of their own transactions, and clock
  /// readings are too small to set this bit.
  private static final long MARK = 1L << 62;

  private static final int COUNTER_BITS = 46;

  private OrganizationIds() {}

  /// Combines an organization and a client's transaction counter into the sequence number of a
  /// transaction ID.
  public static long sequence(int organization, long counter) {
    return organization == 0 ? counter : MARK | ((long) organization << COUNTER_BITS) | counter;
  }

  public static int organizationOf(TxnId txn) {
    return txn.sequence() < MARK ? 0 : (int) ((txn.sequence() - MARK) >>> COUNTER_BITS);
  }
}
