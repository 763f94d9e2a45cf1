package meridian.gateway.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.meridian.v1.CommitRequest;
import java.util.List;
import java.util.stream.Gatherers;
import meridian.client.Transaction;
import meridian.sql.engine.spill.TemporaryFiles;
import meridian.sql.syntax.SqlError;

/// A commit of any size, whose request is a series of messages. The first is an ordinary request
/// without writes. The others are *parts*, which add `unchanged` tokens and then `writes`.
///
/// The parts wait in a file, so that a slow caller holds no locks, and a conflict needs no new
/// upload.
final class StreamedCommit implements AutoCloseable {
  /// How many tokens are validated in one round trip.
  private static final int TOKENS_MAX = 1_000;

  private final CommitRequest head;
  private final TemporaryFiles.File file;
  private final SequenceHasher hasher = new SequenceHasher();
  private int parts;
  private boolean hasWrites;

  StreamedCommit(CommitRequest head, TemporaryFiles files) {
    if (!ConditionalCommit.of(head).mutations().isEmpty()) {
      throw CallFailure.invalid("the first line has writes: move them to a later one");
    }
    this.head = head;
    try {
      this.file = files.create();
    } catch (SqlError failed) {
      throw withoutRoom(failed);
    }
  }

  CommitRequest head() {
    return head;
  }

  void add(CommitRequest part) {
    if (!part.toBuilder().clearUnchanged().clearWrites().getAllFields().isEmpty()) {
      throw CallFailure.invalid(
          "a later line has more than unchanged and writes: move the rest to the first line");
    }
    // A token describes the store without the transaction's own writes.
    if (hasWrites && part.getUnchangedCount() > 0) {
      throw CallFailure.invalid("unchanged follows a line with writes: send it before them");
    }
    hasWrites |= !ConditionalCommit.of(part).mutations().isEmpty();
    byte[] bytes = part.toByteArray();
    hasher.add(bytes);
    try {
      file.append(bytes);
    } catch (SqlError failed) {
      throw withoutRoom(failed);
    }
    parts++;
  }

  /// Returns the hash of all parts. It can be called only once.
  ByteString hash() {
    return hasher.finish();
  }

  void applyTo(Transaction tx) {
    ConditionalCommit.of(head).applyTo(tx, true);
    for (int i = 0; i < parts; i++) {
      ConditionalCommit part = ConditionalCommit.of(read(i));
      part.unchanged().stream()
          .gather(Gatherers.windowFixed(TOKENS_MAX))
          .forEach(
              seen ->
                  new ConditionalCommit(List.of(), seen, List.of(), List.of()).applyTo(tx, true));
      new ConditionalCommit(List.of(), List.of(), List.of(), part.mutations()).applyTo(tx, true);
    }
  }

  private CommitRequest read(int index) {
    try {
      return CommitRequest.parseFrom(file.read(index));
    } catch (InvalidProtocolBufferException impossible) {
      throw new IllegalStateException("a temporary file has changed", impossible);
    }
  }

  private static CallFailure withoutRoom(SqlError cause) {
    return new CallFailure(
        FailureReason.LIMIT_EXCEEDED,
        "the gateway cannot keep the commit in a temporary file (%s): give it more disk space"
            .formatted(cause.getMessage()));
  }

  @Override
  public void close() {
    file.close();
  }
}
