package meridian.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;

/// The commands of a page of the manual. A test must take or skip each of them.
///
/// A command is a line of an indented or shell block, or an invocation of `meridian` in another
/// block or in a sentence.
final class Page {
  static final Path DOCS =
      Stream.of("../../docs", "docs").map(Path::of).filter(Files::exists).findFirst().orElseThrow();

  private static final Set<String> SHELLS = Set.of("sh", "bash", "shell", "console");
  private static final Predicate<String> IS_INVOCATION =
      Pattern.compile("^(\\./meridian |meridian .* --)").asPredicate();

  private record Command(String section, String line, boolean isInline) {}

  private final String name;
  private final List<Command> remaining = new ArrayList<>();
  private final List<FencedCodeBlock> blocks = new ArrayList<>();

  /// @param name the path below `docs`
  Page(String name) throws IOException {
    this.name = name;
    Parser.builder().build().parse(Files.readString(DOCS.resolve(name))).accept(new Collector());
  }

  /// The contents of the fenced blocks in a language.
  List<String> blocks(String language) {
    return blocks.stream()
        .filter(block -> language.equals(block.getInfo()))
        .map(FencedCodeBlock::getLiteral)
        .toList();
  }

  /// Takes the remaining commands in the blocks of a second-level section.
  List<String> takeSection(String heading) {
    return remove(heading, command -> !command.isInline() && command.section().equals(heading));
  }

  /// Takes the commands in blocks, up to and including the first that contains the text.
  List<String> takeThrough(String text) {
    List<String> lines = new ArrayList<>();
    for (Command command : List.copyOf(remaining)) {
      if (!command.isInline()) {
        remaining.remove(command);
        lines.add(command.line());
        if (command.line().contains(text)) {
          return lines;
        }
      }
    }
    throw new AssertionError(name + " has no command with: " + text);
  }

  /// Takes the remaining commands in blocks.
  List<String> takeRest() {
    return remove("the rest", command -> !command.isInline());
  }

  /// Takes the only remaining command that contains the text.
  String take(String text) {
    List<String> lines = remove(text, command -> command.line().contains(text));
    assertEquals(1, lines.size(), lines::toString);
    return lines.getFirst();
  }

  /// Exempts the only remaining command that contains the text.
  void skip(String text, String reason) {
    System.out.printf("%s: skipped `%s`: %s%n", name, take(text), reason);
  }

  void assertCovered() {
    assertEquals(List.of(), remaining, name + " has commands that are neither run nor skipped");
  }

  private List<String> remove(String what, Predicate<Command> isWanted) {
    List<String> lines = remaining.stream().filter(isWanted).map(Command::line).toList();
    assertFalse(lines.isEmpty(), name + " has no command for: " + what);
    remaining.removeIf(isWanted);
    return lines;
  }

  private final class Collector extends AbstractVisitor {
    private String section = "";

    @Override
    public void visit(Heading heading) {
      if (heading.getLevel() == 2) {
        section = TextContentRenderer.builder().build().render(heading).strip();
      }
    }

    @Override
    public void visit(Code code) {
      if (IS_INVOCATION.test(code.getLiteral())) {
        remaining.add(new Command(section, code.getLiteral(), true));
      }
    }

    @Override
    public void visit(IndentedCodeBlock block) {
      add(block.getLiteral(), line -> true);
    }

    @Override
    public void visit(FencedCodeBlock block) {
      blocks.add(block);
      add(block.getLiteral(), IS_INVOCATION.or(line -> SHELLS.contains(block.getInfo())));
    }

    private void add(String block, Predicate<String> isCommand) {
      block
          .replace("\\\n", "")
          .lines()
          .map(String::strip)
          .filter(line -> !line.isEmpty() && !line.startsWith("#") && isCommand.test(line))
          .forEach(line -> remaining.add(new Command(section, line, false)));
    }
  }
}
