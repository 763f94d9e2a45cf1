package meridian.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Converts transaction ids to the strings of a [ByteIndex], and back.
public final class PackedTxnIds {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private PackedTxnIds() {}

  public static byte[] pack(TxnId txn) {
    byte[] id = new byte[3 * Long.BYTES + Integer.BYTES];
    LONG.set(id, 0, txn.begin().packed());
    LONG.set(id, Long.BYTES, txn.incarnation());
    LONG.set(id, 2 * Long.BYTES, txn.sequence());
    INT.set(id, 3 * Long.BYTES, txn.attempt());
    return id;
  }

  static TxnId unpack(byte[] id) {
    return new TxnId(
        new Timestamp((long) LONG.get(id, 0)),
        (long) LONG.get(id, Long.BYTES),
        (long) LONG.get(id, 2 * Long.BYTES),
        (int) INT.get(id, 3 * Long.BYTES));
  }
}
