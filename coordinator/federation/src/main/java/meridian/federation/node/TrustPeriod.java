package meridian.federation.node;

import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Decides whether a server may still trust the keys that it knows. Keys that were retired during a
/// long absence may have leaked, and could certify another history. Only the operator can tell
/// which keys are current then (rule D13).
final class TrustPeriod {
  static final long MILLIS = 7 * 24 * 3_600_000L;
  private static final long SAVE_MILLIS = 3_600_000;

  enum Standing {
    CURRENT,
    /// The server fetches configurations from the members of its checked cluster file, until one
    /// has the keys of that file.
    CONFIRMING,
    /// The server ignores all peers.
    EXPIRED
  }

  private final RecordTable table;
  private final Timestamp checked;

  /// The latest time at which the known keys were certainly in force; zero if there is none.
  private Timestamp confirmed;

  private Timestamp saved;

  /// @param checked when the operator has compared the cluster file with the current members, or
  ///   zero
  TrustPeriod(BufferedRecords records, Timestamp checked) {
    this.table = records.table(ShardId.DIRECTORY, 'A');
    this.checked = checked;
    this.saved =
        table.get(0).map(bytes -> Decoder.decode(bytes, Decoder::timestamp)).orElse(Timestamp.ZERO);
    this.confirmed = saved;
  }

  /// Records the time of an authentic block.
  void confirm(Timestamp time) {
    confirmed = Timestamp.max(confirmed, time);
    // The blocks' times are lost if the state is damaged.
    if (confirmed.isAfter(saved.plusMillis(SAVE_MILLIS))) {
      saved = confirmed;
      table.put(0, new Encoder().timestamp(saved).toBytes());
    }
  }

  /// Records that an authentic configuration has the keys of the cluster file.
  void confirmFile() {
    confirm(checked);
  }

  /// @param expires whether trust ends without the operator's request
  Standing standing(boolean expires, Now now) {
    Timestamp known = Timestamp.max(confirmed, checked);
    if (expires && known.isAfter(Timestamp.ZERO) && known.isBefore(start(now))) {
      return Standing.EXPIRED;
    }
    return confirmed.isBefore(checked) ? Standing.CONFIRMING : Standing.CURRENT;
  }

  /// Whether keys that were retired at this time still count among the f faulty ones.
  boolean covers(Timestamp retired, boolean expires, Now now) {
    return !retired.isBefore(checked) && !(expires && retired.isBefore(start(now)));
  }

  private static Timestamp start(Now now) {
    return Timestamp.ofMicros(now.wallMicros()).minusMillis(MILLIS);
  }
}
