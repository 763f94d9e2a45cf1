package meridian.gateway.kv;

import java.util.Optional;
import meridian.client.ReadOptions;
import meridian.client.Result;
import meridian.model.Timestamp;
import meridian.txn.Entry;

/// A version in a request or response.
///
/// The programs of one batch share a commit timestamp, and only the state after the last program is
/// stored. A program whose writes may have been overwritten within its batch gets an *intermediate*
/// version, so that conditional writes and watches based on it do not miss the batch's later writes
/// (rule Q17). An intermediate version is sent as the negated timestamp. It thus equals no row's
/// version.
record Version(Timestamp timestamp, boolean isIntermediate) {
  static Optional<Version> of(Result<?> result) {
    return result.commitTimestamp().map(at -> new Version(at, result.isIntermediate()));
  }

  static Version parse(String field, long number) {
    if (number > 0) {
      return new Version(new Timestamp(number), false);
    }
    if (-number < Timestamp.ofMillis(1).packed()) {
      throw CallFailure.invalid(field + ": expected the version of a row or commit, not " + number);
    }
    return new Version(new Timestamp(-number), true);
  }

  long number() {
    return isIntermediate ? -timestamp.packed() : timestamp.packed();
  }

  boolean matches(Entry row) {
    return !isIntermediate && row.version().equals(Optional.of(timestamp));
  }

  /// Returns the start position for a watch that must see every write after this version.
  Timestamp beforeLaterChanges() {
    return isIntermediate ? new Timestamp(timestamp.packed() - 1) : timestamp;
  }

  ReadOptions snapshot() {
    if (isIntermediate) {
      throw new CallFailure(
          FailureReason.SNAPSHOT_TOO_OLD,
          "the state at version %d was not stored, because later writes committed together with it: read at %d to include them"
              .formatted(number(), timestamp.packed()));
    }
    return ReadOptions.at(timestamp);
  }
}
