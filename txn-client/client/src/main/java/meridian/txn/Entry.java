package meridian.txn;

import java.util.Optional;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;

/// A key and its value, as read by a transaction.
///
/// @param version the value's commit timestamp; empty if the reading transaction wrote the value
public record Entry(Key key, Value value, Optional<Timestamp> version) {}
