package meridian.explore;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import meridian.model.Invariant;

/// One step of the whole, named by a kind and a place or a stream.
record Move(Kind kind, int at) {
  enum Kind {
    /// The first message of a stream arrives.
    DELIVER,
    /// A server has heard of no leader for too long.
    SUSPECT,
    /// The disk of a leader answers no more: it may crash at any time from now on, and will lose
    /// what it has written, but not what it has said ahead of its disk.
    STALL,
    /// A server ends and starts again; what was under way to it is lost. A follower says nothing
    /// ahead of its disk, so whatever it had not synced it might as well not have heard.
    RESTART,
    /// A coordinator has waited for answers for too long and asks again.
    RESEND,
    /// What is under way on a stream waits until nothing else is.
    HOLD,
    /// Time passes on all nodes.
    TICK,
    /// The client sends its transaction to a coordinator.
    REQUEST,
    /// The first coordinator dies, and the client sends its transaction to the second.
    FAIL_OVER
  }

  private static final int PLACES = 64;

  /// One of each: explorations keep very many.
  private static final Map<Kind, Move[]> ALL = all();

  private static Map<Kind, Move[]> all() {
    Map<Kind, Move[]> all = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      Move[] moves = new Move[PLACES];
      Arrays.setAll(moves, at -> new Move(kind, at));
      all.put(kind, moves);
    }
    return all;
  }

  static Move of(Kind kind, int at) {
    return Invariant.present(ALL.get(kind), "no moves of kind %s", kind)[at];
  }
}
