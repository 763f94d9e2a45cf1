package meridian.storage.tables;

import meridian.entry.Parcel;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;

/// A parcel with the slices of its versions, which it shares with the shard that has sealed it.
record StoredParcel(Parcel parcel, RowSet rows) {
  static StoredParcel read(Decoder in) {
    return new StoredParcel(Parcel.read(in), RowSet.read(in));
  }

  void write(Encoder out) {
    parcel.write(out);
    rows.write(out);
  }
}
