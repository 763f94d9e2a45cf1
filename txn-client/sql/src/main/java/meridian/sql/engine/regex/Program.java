package meridian.sql.engine.regex;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import meridian.sql.engine.regex.Node.Anchor;

/// The nondeterministic automaton of a pattern, by Thompson's construction. It can read the text
/// forwards or backwards. A back reference matches whatever its group could match anywhere, so such
/// a program accepts too much, and the [Matcher] checks its matches.
final class Program {
  /// The number of the instruction that ends a match.
  static final int ACCEPT = 0;

  private static final int SIZE_MAX = 100_000;
  private static final int DEPTH_MAX = 1000;

  /// A state of the automaton.
  sealed interface Instruction {}

  record Accept() implements Instruction {}

  record Read(IntPredicate set, int next) implements Instruction {}

  record Fork(int first, int second) implements Instruction {}

  record Check(Anchor anchor, int next) implements Instruction {}

  record Look(Node.Lookaround condition, int next) implements Instruction {}

  final List<Instruction> instructions = new ArrayList<>(List.of(new Accept()));
  final boolean isBackward;
  final int start;

  private int work;
  private int depth;
  private int openReferences;

  Program(Node pattern, boolean isBackward) {
    this.isBackward = isBackward;
    this.start = compile(pattern, ACCEPT);
  }

  /// Counts the transitions that would remain without empty ones, and stops beyond a limit.
  long directTransitions(long limit) {
    var sources = new BitSet();
    for (Instruction one : instructions) {
      if (one instanceof Read(_, int next)) {
        sources.set(next);
      }
    }
    long count = 0;
    for (int from = sources.nextSetBit(0);
        from >= 0 && count <= limit;
        from = sources.nextSetBit(from + 1)) {
      count += reachedWithoutReading(from).cardinality();
    }
    return count;
  }

  private BitSet reachedWithoutReading(int from) {
    var reached = new BitSet();
    var open = new ArrayDeque<>(List.of(from));
    while (!open.isEmpty()) {
      int number = open.pop();
      if (!reached.get(number)) {
        reached.set(number);
        switch (instructions.get(number)) {
          case Fork(int first, int second) -> {
            open.push(first);
            open.push(second);
          }
          case Check(_, int next) -> open.push(next);
          case Look(_, int next) -> open.push(next);
          case Accept _, Read _ -> {}
        }
      }
    }
    return reached;
  }

  /// Adds the instructions that match `node` and continue at `next`, and returns the first one.
  private int compile(Node node, int next) {
    if (++work > 4 * SIZE_MAX || instructions.size() > SIZE_MAX || ++depth > DEPTH_MAX) {
      throw Regex.tooComplex();
    }
    int first =
        switch (node) {
          case Node.Characters(IntPredicate set) -> add(new Read(set, next));
          case Anchor anchor -> openReferences > 0 ? next : add(new Check(anchor, next));
          case Node.Lookaround look -> openReferences > 0 ? next : add(new Look(look, next));
          case Node.Group group -> compile(group.body(), next);
          case Node.BackReference(Node.Group group) -> reference(group, next);
          case Node.Sequence(List<Node> items) -> sequence(items, next);
          case Node.Choice(List<Node> branches) -> choice(branches, next);
          case Node.Repeat repeat -> repeat(repeat, next);
        };
    depth--;
    return first;
  }

  private int reference(Node.Group group, int next) {
    openReferences++;
    int first = compile(group, next);
    openReferences--;
    return first;
  }

  private int sequence(List<Node> items, int next) {
    int first = next;
    for (Node item : isBackward ? items : items.reversed()) {
      first = compile(item, first);
    }
    return first;
  }

  private int choice(List<Node> branches, int next) {
    int first = compile(branches.getFirst(), next);
    for (Node branch : branches.subList(1, branches.size())) {
      first = add(new Fork(first, compile(branch, next)));
    }
    return first;
  }

  private int repeat(Node.Repeat repeat, int next) {
    int first = next;
    int required = repeat.min();
    if (repeat.max() == Node.UNBOUNDED) {
      int loop = add(new Accept());
      int body = compile(repeat.body(), loop);
      instructions.set(loop, new Fork(body, next));
      first = required-- > 0 ? body : loop;
    } else {
      for (int i = repeat.min(); i < repeat.max(); i++) {
        first = add(new Fork(compile(repeat.body(), first), next));
      }
    }
    for (int i = 0; i < required; i++) {
      first = compile(repeat.body(), first);
    }
    return first;
  }

  private int add(Instruction instruction) {
    instructions.add(instruction);
    return instructions.size() - 1;
  }
}
