package meridian.gateway.kv;

import dev.meridian.v1.Row;
import java.util.Optional;
import meridian.client.ReadTransaction;
import meridian.model.Key;
import meridian.model.LeaseId;
import meridian.model.Lifetime;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;
import meridian.txn.Reading;

/// A row that a read has found, or that a pending write would leave.
///
/// @param lifetime meaningful only if the request has asked for lifetimes
record ReadRow(Entry entry, Lifetime lifetime) {
  /// How a request wants its rows.
  ///
  /// @param now the cluster's time, if it wants lifetimes
  record Format(boolean isBinary, boolean addsTuples, boolean hasValues, Optional<Timestamp> now) {}

  ReadRow(Entry entry) {
    this(entry, Lifetime.none());
  }

  static ReadRow of(ReadTransaction tx, Entry entry, boolean wantsLifetime) {
    return wantsLifetime
        ? new ReadRow(entry, tx.lifetime(entry.key()).orElseThrow())
        : new ReadRow(entry);
  }

  static ReadRow of(Reading.Row row) {
    return new ReadRow(
        new Entry(row.key(), row.value(), Optional.of(row.version())), row.lifetime());
  }

  static ReadRow ofKey(Key key) {
    return new ReadRow(new Entry(key, Value.EMPTY, Optional.empty()));
  }

  Key key() {
    return entry.key();
  }

  long bytes() {
    return (long) key().size() + entry.value().size();
  }

  Row toMessage(Format format) {
    Row.Builder row = Row.newBuilder().setVersion(entry.version().orElse(Timestamp.ZERO).packed());
    MessageFields.setKey(row, key(), format.isBinary, format.addsTuples);
    if (format.hasValues) {
      MessageFields.setBytes(row, "value", entry.value().unsafeBytes(), format.isBinary);
    }
    if (format.now.isPresent()) {
      switch (lifetime) {
        case Lifetime.None _ -> {}
        case Lifetime.Ttl(long millis) -> row.setRemainingMillis(millis);
        case Lifetime.Deadline(Timestamp at) ->
            row.setRemainingMillis(Math.max(0, at.millis() - format.now.get().millis()));
        case Lifetime.Leased(LeaseId lease) -> row.setLease(lease.toString());
      }
    }
    return row.build();
  }
}
