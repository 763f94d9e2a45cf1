package meridian.wire;

import java.util.List;
import meridian.model.Message;

/// A message in transit with its trace notes. The protocol sees only the message.
public record Traced(Message message, List<TraceNote> notes) implements Message {
  /// Wraps the message only if there are notes.
  public static Message of(Message message, List<TraceNote> notes) {
    return notes.isEmpty() ? message : new Traced(message, notes);
  }

  public static Message unwrap(Message message) {
    return message instanceof Traced traced ? traced.message : message;
  }

  public static List<TraceNote> notesOf(Message message) {
    return message instanceof Traced traced ? traced.notes : List.of();
  }
}
