package meridian.wire;

import java.util.List;
import meridian.model.Span;

/// Trace data that follows a message in an optional field. A note on a request asks for a timeline,
/// and a note on the reply carries it.
///
/// @param context in a client's note, a W3C `traceparent` or an empty string; in a replica's note,
///   the transaction or read that the spans belong to
public record TraceNote(String context, List<Span> spans) {
  private static final int FIELD = 1000;
  private static final int CONTEXT_LENGTH_MAX = 256;
  private static final int DEPTH_MAX = 16;

  public TraceNote {
    spans = List.copyOf(spans);
  }

  /// Appends notes to the `ClientMessage` or `NodeMessage` that is being written.
  public static void write(WireWriter out, List<TraceNote> notes) {
    out.list(FIELD, notes, TraceNote::note);
  }

  public static List<TraceNote> read(WireReader in) throws BadMessage {
    return in.list(FIELD, TraceNote::note);
  }

  private static void note(WireWriter out, TraceNote note) {
    out.text(1, note.context);
    out.list(2, note.spans, TraceNote::span);
  }

  private static TraceNote note(WireReader in) throws BadMessage {
    String context = in.text(1);
    // As in W3C Trace Context, an invalid context does not fail the request.
    return new TraceNote(
        context.length() > CONTEXT_LENGTH_MAX ? "" : context, in.list(2, TraceNote::span));
  }

  private static void span(WireWriter out, Span span) {
    out.number(1, span.depth());
    out.text(2, span.name());
    out.text(3, span.node());
    out.text(4, span.region());
    out.number(5, span.startMicros());
    out.number(6, span.durationMicros());
  }

  private static Span span(WireReader in) throws BadMessage {
    return new Span(
        Math.min(in.smallNatural(1), DEPTH_MAX),
        in.text(2),
        in.text(3),
        in.text(4),
        in.number(5),
        in.number(6));
  }
}
