package meridian.backup.feed;

import java.io.IOException;
import java.util.HexFormat;
import meridian.backup.TimestampText;
import meridian.backup.text.TextRow;
import meridian.client.Revision;
import meridian.model.Change;
import meridian.model.Timestamp;
import tools.jackson.databind.node.ObjectNode;

/// Writes one JSON line for each changed key.
public record KeyEventWriter(EventOutput out) implements EventFormat {
  @Override
  public void write(Revision revision) throws IOException {
    for (Change change : revision.changes()) {
      String op = change.value().isPresent() ? "put" : "delete";
      ObjectNode line = out.add(revision.isSnapshot() ? "snapshot" : op);
      put(line, "key", change.key().unsafeBytes());
      change.value().ifPresent(value -> put(line, "value", value.unsafeBytes()));
      change.oldValue().ifPresent(old -> put(line, "old", old.unsafeBytes()));
      change.lifetime().deadline().ifPresent(at -> line.put("deadline", TimestampText.text(at)));
      stamp(line, change.timestamp());
    }
  }

  /// Adds the `time` and `timestamp` fields to a line. The timestamp is a string, because many JSON
  /// parsers would round so large a number.
  public static void stamp(ObjectNode line, Timestamp at) {
    line.put("time", TimestampText.text(at)).put("timestamp", String.valueOf(at.packed()));
  }

  private static void put(ObjectNode line, String field, byte[] bytes) {
    TextRow.text(bytes)
        .ifPresentOrElse(
            text -> line.put(field, text),
            () -> line.put(field + "_hex", HexFormat.of().formatHex(bytes)));
  }
}
