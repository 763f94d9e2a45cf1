package meridian.kv;

import com.google.protobuf.Message;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.Result;
import meridian.model.Timestamp;

/// The result of a write call, before the fields that all such responses share are set.
///
/// @param version empty for a transaction that touched no key
record Written(Message response, Optional<Timestamp> version, boolean isReplayed) {
  Written(Message response, Result<?> result) {
    this(response, result.commitTimestamp(), false);
  }

  Message complete(Database db) {
    return response.toBuilder()
        .setField(Fields.field(response, "version"), version.orElse(Timestamp.ZERO).packed())
        .setField(Fields.field(response, "replayed"), isReplayed)
        .setField(Fields.field(response, "session"), db.sessionToken())
        .build();
  }
}
