package meridian.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.CallbackResult;
import meridian.txn.RangeSizes;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// Keeps several requests of a long scan in flight (rule S28).
///
/// The end of a page is unknown until it arrives, so the window divides the range into *segments*
/// by the servers' size estimates, and reads several at once. An ordered scan uses consecutive
/// segments of about one page. An unordered one uses large segments, which tend to lie in different
/// shards. The estimates affect only the speed: the segments always cover the range.
///
/// Only the caller's thread sends requests, one for each response that it takes. A reader that
/// pauses therefore holds at most [#REQUESTS_MAX] responses.
final class ScanWindow {
  static final int REQUESTS_MAX = 4;

  /// The size of a segment that will usually fit one page.
  private static final long SEGMENT_BYTES = Limits.PAGE_BYTES_MAX * 5L / 8;

  /// @param isDivisible whether it may be large enough to be divided before it is read
  private record Segment(KeyRange keys, boolean isDivisible) {}

  private record Request(Reading.Range range, CompletableFuture<CallbackResult<Stretch>> answer) {}

  private final NonBlockingSession session;
  private final BlockingSession driver;
  private final ReadOptions how;
  private final Reading.Range scan;
  private final boolean isOrdered;

  /// The segments that have not been begun, in scan order. All follow those of `inFlight`.
  private final Deque<Segment> waiting = new ArrayDeque<>();

  /// One request for the unread keys of each segment that has been begun.
  private final Deque<Request> inFlight = new ArrayDeque<>();

  /// @param how options under which separate reads belong together
  /// @param scan a range without a limit
  ScanWindow(
      NonBlockingSession session,
      BlockingSession driver,
      ReadOptions how,
      Reading.Range scan,
      boolean isOrdered) {
    this.session = session;
    this.driver = driver;
    this.how = how;
    this.scan = scan;
    this.isOrdered = isOrdered;
    waiting.add(new Segment(scan.keys(), true));
  }

  /// Returns the next stretch, or empty after the last. A call that fails can be repeated.
  Optional<Stretch> next() {
    fill();
    Request first = inFlight.peekFirst();
    if (first == null) {
      return Optional.empty();
    }
    CallbackResult<Stretch> answer = await(first);
    if (answer instanceof CallbackResult.Failed<Stretch>) {
      // Replace the request, so that the caller can try again.
      Request again = send(first.range());
      inFlight.removeFirst();
      inFlight.addFirst(again);
    }
    Stretch stretch = BlockingSession.value(answer);
    Optional<Request> continued = stretch.continuation(first.range()).map(this::send);
    inFlight.removeFirst();
    continued.ifPresent(isOrdered ? inFlight::addFirst : inFlight::addLast);
    return Optional.of(stretch);
  }

  private void fill() {
    while (inFlight.size() < REQUESTS_MAX && !waiting.isEmpty()) {
      Segment next = waiting.getFirst();
      if (next.isDivisible()) {
        List<Segment> parts = divide(next.keys());
        waiting.removeFirst();
        (scan.reverse() ? parts : parts.reversed()).forEach(waiting::addFirst);
      } else {
        inFlight.addLast(send(scan.with(next.keys(), 0)));
        waiting.removeFirst();
      }
    }
  }

  /// Returns segments that cover a range, in key order. A server without estimates leaves it whole.
  private List<Segment> divide(KeyRange keys) {
    Reading.Range question = Reading.Range.sizesOf(keys);
    if (!(await(send(question, ReadOptions.NEAREST)) instanceof CallbackResult.Ok<Stretch>(var got))
        || !got.isSummary()) {
      return List.of(new Segment(keys, false));
    }
    long share = isOrdered ? 0 : got.sizes().bytes() / REQUESTS_MAX;
    RangeSizes sizes = got.sizes().joined(Math.max(SEGMENT_BYTES, share));
    KeyRange estimated = question.upTo(got.rest());
    int count = sizes.pieces().size();
    List<Segment> parts = new ArrayList<>();
    for (int i = 0; i < Math.max(1, count); i++) {
      boolean isLarge = count > 1 && sizes.pieces().get(i).bytes() > 2 * SEGMENT_BYTES;
      parts.add(new Segment(sizes.keysOf(i, estimated), isOrdered && isLarge));
    }
    if (!got.rest().isEmpty()) {
      parts.add(new Segment(got.rest(), true));
    }
    return parts;
  }

  private Request send(Reading.Range range) {
    return send(range, how);
  }

  private Request send(Reading.Range range, ReadOptions options) {
    var answer = new CompletableFuture<CallbackResult<Stretch>>();
    session.stretch(range, options, answer::complete);
    return new Request(range, answer);
  }

  private CallbackResult<Stretch> await(Request request) {
    try {
      return driver.get(request.answer());
    } catch (InterruptedException interrupted) {
      throw BlockingSession.interrupted();
    }
  }
}
