package meridian.storage.cells;

import meridian.log.EntryFormat;
import meridian.log.Tentative;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;

/// How records become bytes and come back equal. Reading bytes that no such method wrote throws
/// IllegalArgumentException; checksums have excluded that unless the format itself changed.
public interface RecordFormat extends EntryFormat {

  byte[] encode(Tentative tentative);

  byte[] encode(Tables tables);

  byte[] encode(TxnRecord outcome);

  Tentative tentative(byte[] bytes);

  Tables tables(byte[] bytes);

  TxnRecord outcome(byte[] bytes);
}
