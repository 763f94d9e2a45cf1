package meridian.sql.engine.regex;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import meridian.sql.engine.regex.Node.Anchor;
import org.jspecify.annotations.Nullable;

/// Runs a [Program] in all its states at once, and remembers the sets of states that it has met. A
/// character then usually costs one lookup in an array. Threads can share an automaton: a state is
/// immutable except for its transitions, and a lost transition is computed again.
final class Automaton {
  private static final int STATES_MAX = 1000;
  private static final int SLOTS = 256;

  /// What anchors need to know about the character on one side of a position.
  private enum Side {
    EDGE,
    NEWLINE,
    WORD,
    OTHER;

    static Side of(int c, Alphabet alphabet) {
      return c < 0 ? EDGE : c == '\n' ? NEWLINE : alphabet.isWord(c) ? WORD : OTHER;
    }
  }

  /// @param waiting the instructions that follow the last character
  /// @param behind that character
  /// @param followsMatch whether a match ended before that character, which anchors had to see
  private record Key(BitSet waiting, Side behind, boolean followsMatch) {}

  /// @param c a character, or -1 for the edge of the text
  private record Transition(int c, State target) {}

  /// @param next the last transition for each value of a character's low bits
  @SuppressWarnings("ArrayRecordComponent")
  private record State(Key key, boolean isDead, @Nullable Transition[] next) {}

  final Program program;
  private final boolean isAnchored;
  private final Map<Key, State> states = new ConcurrentHashMap<>();
  private final Map<Side, State> initial = new EnumMap<>(Side.class);

  /// @param isAnchored whether matches begin where a scan does, or anywhere on its way
  Automaton(Node pattern, boolean isBackward, boolean isAnchored) {
    this.program = new Program(pattern, isBackward);
    this.isAnchored = isAnchored;
    var start = new BitSet();
    start.set(program.start);
    for (Side side : Side.values()) {
      initial.put(side, state(new Key(start, side, false)));
    }
  }

  /// Reads the text from `from` to `limit`, and returns how far from `from` the matches end.
  ///
  /// @param stopsAtFirst whether the nearest match is enough
  BitSet scan(Matcher matcher, int from, int limit, boolean stopsAtFirst) {
    String text = matcher.text;
    boolean backward = program.isBackward;
    var distances = new BitSet();
    State state =
        Objects.requireNonNull(
            initial.get(Side.of(character(text, from, !backward), matcher.alphabet())));
    int at = from;
    while (true) {
      int c = character(text, at, backward);
      Transition known = state.next.length == 0 ? null : state.next[slot(c)];
      state = known != null && known.c == c ? known.target : step(state, c, matcher, at);
      if (state.key.followsMatch) {
        distances.set(Math.abs(at - from));
      }
      if (at == limit || state.isDead || (stopsAtFirst && state.key.followsMatch)) {
        matcher.spend(Math.abs(at - from) + 1);
        return distances;
      }
      at += backward ? -Character.charCount(c) : Character.charCount(c);
    }
  }

  /// ASCII has half of the slots to itself, and other characters share the rest.
  private static int slot(int c) {
    return c >= 0 && c < SLOTS / 2 ? c : (c | SLOTS / 2) & (SLOTS - 1);
  }

  /// Returns the character after or before a position, or -1 at the edge of the text.
  private static int character(String text, int at, boolean before) {
    if (before) {
      return at > 0 ? text.codePointBefore(at) : -1;
    }
    return at < text.length() ? text.codePointAt(at) : -1;
  }

  private State step(State state, int c, Matcher matcher, int at) {
    Side ahead = Side.of(c, matcher.alphabet());
    Side left = program.isBackward ? ahead : state.key.behind;
    Side right = program.isBackward ? state.key.behind : ahead;
    var waiting = new BitSet();
    var reached = new BitSet();
    var open = new ArrayDeque<Integer>();
    state.key.waiting.stream().forEach(open::push);
    boolean dependsOnPosition = false;
    while (!open.isEmpty()) {
      int number = open.pop();
      if (reached.get(number)) {
        continue;
      }
      reached.set(number);
      switch (program.instructions.get(number)) {
        case Program.Accept _ -> {}
        case Program.Fork(int first, int second) -> {
          open.push(first);
          open.push(second);
        }
        case Program.Read(IntPredicate set, int next) -> {
          if (c >= 0 && set.test(c)) {
            waiting.set(next);
          }
        }
        case Program.Check(Anchor anchor, int next) -> {
          if (holds(anchor, left, right)) {
            open.push(next);
          }
        }
        case Program.Look(Node.Lookaround condition, int next) -> {
          dependsOnPosition = true;
          if (matcher.holds(condition, at)) {
            open.push(next);
          }
        }
      }
    }
    matcher.spend(reached.cardinality());
    if (!isAnchored) {
      waiting.set(program.start);
    }
    State next = state(new Key(waiting, ahead, reached.get(Program.ACCEPT)));
    if (!dependsOnPosition && state.next.length > 0 && next.next.length > 0) {
      state.next[slot(c)] = new Transition(c, next);
    }
    return next;
  }

  /// Beyond the limit, states are not remembered, and have no room for transitions.
  private State state(Key key) {
    boolean isDead = key.waiting.isEmpty();
    State known = states.get(key);
    if (known != null || states.size() >= STATES_MAX) {
      return known != null ? known : new State(key, isDead, new Transition[0]);
    }
    return states.computeIfAbsent(key, _ -> new State(key, isDead, new Transition[SLOTS]));
  }

  private static boolean holds(Anchor anchor, Side left, Side right) {
    return switch (anchor) {
      case TEXT_START -> left == Side.EDGE;
      case TEXT_END -> right == Side.EDGE;
      case LINE_START -> left == Side.EDGE || left == Side.NEWLINE;
      case LINE_END -> right == Side.EDGE || right == Side.NEWLINE;
      case WORD_START -> left != Side.WORD && right == Side.WORD;
      case WORD_END -> left == Side.WORD && right != Side.WORD;
      case WORD_BOUNDARY -> (left == Side.WORD) != (right == Side.WORD);
      case NO_WORD_BOUNDARY -> (left == Side.WORD) == (right == Side.WORD);
    };
  }
}
