package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.WriteResponse;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.Result;
import meridian.client.Tokens;
import meridian.model.Timestamp;

/// The result of a write call, before the fields that all such responses share are set.
///
/// @param version empty for a transaction that touched no key
record WriteCallResult(Message response, Optional<Version> version, boolean isReplayed) {
  WriteCallResult(Message response, Result<?> result) {
    this(response, Version.of(result), false);
  }

  /// The result of a put or delete.
  static WriteCallResult ofWrite(Timestamp at, boolean isReplayed) {
    return new WriteCallResult(
        WriteResponse.getDefaultInstance(), Optional.of(new Version(at, false)), isReplayed);
  }

  Message complete(Database db) {
    return response.toBuilder()
        .setField(MessageFields.field(response, "version"), version.map(Version::number).orElse(0L))
        .setField(MessageFields.field(response, "replayed"), isReplayed)
        .setField(MessageFields.field(response, "session"), sessionToken(db))
        .setField(
            MessageFields.field(response, "epoch"), EpochToken.format(db.stateless().recentEpoch()))
        .build();
  }

  /// Returns the session token, or one derived from the write's version if the connection has
  /// closed. The write has committed, so the call must not fail.
  private String sessionToken(Database db) {
    try {
      return db.sessionToken();
    } catch (PermanentException closed) {
      return version.map(Version::timestamp).map(Tokens::format).orElseThrow(() -> closed);
    }
  }
}
