package meridian.federation.validate;

import meridian.model.TxnPart;
import meridian.storage.Tables;

/// Estimates the memory of decoded parts, in the same way on all replicas.
public final class HeapCost {
  private static final long KEY_OVERHEAD_BYTES = 160;

  private HeapCost() {}

  public static long of(TxnPart part) {
    return Tables.sizeBytes(part) + overhead(part);
  }

  /// What a part takes beyond the bytes of its keys and values.
  static long overhead(TxnPart part) {
    return KEY_OVERHEAD_BYTES * (part.reads().size() + part.writes().size());
  }
}
