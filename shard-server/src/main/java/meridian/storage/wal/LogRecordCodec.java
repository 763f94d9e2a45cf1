package meridian.storage.wal;

import meridian.entry.LogEntry;
import meridian.entry.Tentative;
import meridian.storage.cells.RecordFormat;
import meridian.storage.cells.StorageCipher;

/// Converts entries and votes to the bodies of a segment's records, and back.
record LogRecordCodec(RecordFormat format, StorageCipher cipher) {
  byte[] encode(LogEntry entry) {
    return cipher.encrypt(format.encode(entry));
  }

  byte[] encode(Tentative vote) {
    return cipher.encrypt(format.encode(vote));
  }

  LogEntry entry(byte[] body) {
    return format.entry(cipher.decrypt(body));
  }

  Tentative tentative(byte[] body) {
    return format.tentative(cipher.decrypt(body));
  }
}
