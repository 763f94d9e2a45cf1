package meridian.sql.engine.regex;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Finds the matches of a [Regex] in one text, from left to right. Positions are indexes of
/// `char`s.
public final class Matcher {
  private static final int WORK_BETWEEN_CHECKS = 1 << 16;

  /// The work that back references may cause, beyond a constant amount per character.
  private static final long SEARCH_WORK_MAX = 100_000_000;

  final String text;
  private final Regex regex;
  private final Context context;

  /// The start and the end of each group, or -1. Group 0 is the whole match.
  private final int[] bounds;

  private final @Nullable BitSet[] lookarounds;

  /// The distances from the end of the text at which a match can start.
  private @Nullable BitSet starts;

  private int from;
  private boolean isDivided;
  private long work;
  private long nextCheck = WORK_BETWEEN_CHECKS;

  Matcher(Regex regex, String text, Context context) {
    this.regex = regex;
    this.text = text;
    this.context = context;
    this.bounds = new int[2 * (regex.groups + 1)];
    this.lookarounds = new BitSet[regex.lookarounds.size()];
  }

  /// Whether the text has any match.
  public boolean matches() {
    return regex.root.refersBack
        ? find()
        : !regex.ends.scan(this, 0, text.length(), true).isEmpty();
  }

  /// Makes the search begin after this many characters. Anchors still see them.
  public Matcher skip(int characters) {
    boolean isWithin = characters <= text.codePointCount(0, text.length());
    from = isWithin ? text.offsetByCodePoints(0, characters) : text.length() + 1;
    return this;
  }

  /// Finds the next match. After an empty one, the search continues one character later.
  public boolean find() {
    if (starts == null) {
      starts = regex.starts.scan(this, text.length(), 0, false);
    }
    for (boolean isFirst = true; from <= text.length(); isFirst = false) {
      int distance = starts.previousSetBit(text.length() - from);
      if (distance < 0) {
        break;
      }
      int start = text.length() - distance;
      boolean isFound = matchesAt(start);
      from = isFound && end(0) > start ? end(0) : start + 1;
      if (isFound && !isFirst && start == text.length()) {
        // After a candidate that a back reference rejected, PostgreSQL 15 may overlook this match.
        throw SqlError.unsupported(
            "a pattern with back references that matches only the empty end of a text",
            "make the pattern match at least one character");
      }
      if (isFound) {
        return true;
      }
    }
    return false;
  }

  private boolean matchesAt(int start) {
    Part root = regex.root;
    BitSet lengths =
        root.forward().scan(this, start, text.length(), root.prefersShortest() && !root.refersBack);
    for (int length = first(root, lengths); length >= 0; length = next(root, lengths, length)) {
      Arrays.fill(bounds, -1);
      bounds[0] = start;
      bounds[1] = start + length;
      isDivided = root.refersBack;
      if (!root.refersBack || divide(root, start, start + length)) {
        return true;
      }
    }
    return false;
  }

  /// The number of capturing groups.
  public int groups() {
    return regex.groups;
  }

  /// Returns where a group of the last match starts, or -1 if it took no part in it.
  public int start(int group) {
    return bound(2 * group);
  }

  public int end(int group) {
    return bound(2 * group + 1);
  }

  public @Nullable String group(int group) {
    return start(group) < 0 ? null : text.substring(start(group), end(group));
  }

  private int bound(int index) {
    if (index > 1 && !isDivided) {
      isDivided = divide(regex.root, bounds[0], bounds[1]);
    }
    return bounds[index];
  }

  private static int first(Part part, BitSet lengths) {
    return part.prefersShortest() ? lengths.nextSetBit(0) : lengths.length() - 1;
  }

  private static int next(Part part, BitSet lengths, int last) {
    return part.prefersShortest() ? lengths.nextSetBit(last + 1) : lengths.previousSetBit(last - 1);
  }

  /// Divides a text that the automaton of `part` accepts. Only a back reference can make this fail.
  private boolean divide(Part part, int start, int end) {
    return switch (part.rule) {
      case PLAIN -> true;
      case CAPTURE -> capture(part, start, end);
      case PAIR -> dividePair(part, start, end);
      case CHOICE -> divideChoice(part, start, end);
      case LOOP -> divideLoop(part, start, end);
      case REFERENCE -> repeatsGroup((Node.Repeat) part.node, start, end);
    };
  }

  private boolean capture(Part part, int start, int end) {
    if (!divide(part.parts.getFirst(), start, end)) {
      return false;
    }
    int number = ((Node.Group) part.node).number();
    bounds[2 * number] = start;
    bounds[2 * number + 1] = end;
    return true;
  }

  private boolean dividePair(Part pair, int start, int end) {
    Part left = pair.parts.getFirst();
    Part right = pair.parts.getLast();
    BitSet lengths = left.forward().scan(this, start, end, false);
    BitSet rests = right.backward().scan(this, end, start, false);
    for (int length = first(left, lengths); length >= 0; length = next(left, lengths, length)) {
      int middle = start + length;
      if (rests.get(end - middle) && divide(left, start, middle)) {
        if (divide(right, middle, end)) {
          return true;
        }
        forget(left);
      }
    }
    return false;
  }

  private boolean divideChoice(Part choice, int start, int end) {
    for (Part branch : choice.parts) {
      if (branch.forward().scan(this, start, end, false).get(end - start)
          && divide(branch, start, end)) {
        return true;
      }
    }
    return false;
  }

  /// One repetition of a loop during the search, with the lengths that it has not tried yet.
  private static final class Repetition {
    final int start;
    final BitSet lengths;
    int length;

    Repetition(int start, BitSet lengths, int length) {
      this.start = start;
      this.lengths = lengths;
      this.length = length;
    }
  }

  /// Searches depth first for repetitions that fill the text. One is empty only if the minimum
  /// cannot be reached otherwise. A place from which the search has failed is not tried again.
  private boolean divideLoop(Part loop, int start, int end) {
    var repeat = (Node.Repeat) loop.node;
    Part body = loop.parts.getFirst();
    if (repeat.min() == 0 && start == end && body.prefersShortest()) {
      return true;
    }
    int min = Math.max(repeat.min(), 1);
    var tried = new HashSet<Long>();
    var path = new ArrayDeque<>(List.of(repetition(body, start, end)));
    while (!path.isEmpty()) {
      Repetition last = path.getLast();
      int length = last.length;
      if (length < 0) {
        path.removeLast();
        continue;
      }
      last.length = next(body, last.lengths, length);
      int count = path.size();
      int at = last.start + length;
      long place =
          (long) at << 32 | (repeat.max() == Node.UNBOUNDED ? Math.min(count, min) : count);
      boolean isComplete = at == end && count >= min;
      boolean continues =
          at < end
              && count < repeat.max()
              && (length > 0 || (count < min && min - count >= text.codePointCount(at, end)))
              && !tried.contains(place);
      if (isComplete || continues) {
        forget(body);
        boolean isValid = !(isComplete || body.refersBack) || divide(body, last.start, at);
        if (isValid && isComplete) {
          return true;
        }
        if (isValid) {
          tried.add(place);
          path.addLast(repetition(body, at, end));
        }
      }
    }
    forget(body);
    return repeat.min() == 0 && start == end;
  }

  private Repetition repetition(Part body, int start, int end) {
    BitSet lengths = body.forward().scan(this, start, end, false);
    return new Repetition(start, lengths, first(body, lengths));
  }

  private boolean repeatsGroup(Node.Repeat repeat, int start, int end) {
    int number = ((Node.BackReference) repeat.body()).group().number();
    int original = bounds[2 * number];
    int length = bounds[2 * number + 1] - original;
    if (original < 0 || length == 0) {
      return original >= 0 && start == end;
    }
    spend(end - start + 1);
    int count = (end - start) / length;
    boolean repeats = (end - start) % length == 0 && count >= repeat.min() && count <= repeat.max();
    for (int at = start; repeats && at < end; at = text.offsetByCodePoints(at, 1)) {
      repeats = folded(at) == folded(original + (at - start) % length);
    }
    return repeats;
  }

  private int folded(int at) {
    int c = text.codePointAt(at);
    return regex.options.ignoresCase() ? alphabet().toLowerCase(c) : c;
  }

  Alphabet alphabet() {
    return regex.options.alphabet();
  }

  private void forget(Part part) {
    if (part.rule == Part.Rule.CAPTURE) {
      int number = ((Node.Group) part.node).number();
      bounds[2 * number] = -1;
      bounds[2 * number + 1] = -1;
    }
    part.parts.forEach(this::forget);
  }

  /// One pass over the text answers a lookaround for all positions.
  boolean holds(Node.Lookaround look, int position) {
    int origin = look.isAhead() ? text.length() : 0;
    BitSet distances = lookarounds[look.number()];
    if (distances == null) {
      distances =
          regex.lookarounds.get(look.number()).scan(this, origin, text.length() - origin, false);
      lookarounds[look.number()] = distances;
    }
    return distances.get(Math.abs(position - origin)) != look.isNegated();
  }

  /// Counts work, so that a long search can be canceled, and one for back references ends.
  void spend(int amount) {
    work += amount;
    if (work >= nextCheck) {
      nextCheck = work + WORK_BETWEEN_CHECKS;
      context.checkCanceled();
      if (regex.root.refersBack && work > SEARCH_WORK_MAX + 100L * text.length()) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "the back references of a regular expression have too many candidates: anchor the pattern, or shorten the text");
      }
    }
  }
}
