package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the manual's links to files and headings.
class LinksTest {
  private static final Path README = Sources.root().resolve("README.md");

  @Test
  void everyLinkHasATarget() throws IOException {
    var pages = new ArrayList<Path>();
    pages.add(README);
    pages.addAll(pagesIn("docs"));
    pages.addAll(pagesIn("terraform"));
    assertTrue(pages.size() > 30, pages::toString);
    assertEquals(
        List.of(),
        pages.stream()
            .flatMap(page -> brokenLinks(page).stream().map(link -> page + ": " + link))
            .toList());
  }

  /// The pages of the commands have an index of their own.
  @Test
  void theIndexLinksToEveryPage() throws IOException {
    Path index = Sources.root().resolve("docs/README.md");
    var linked =
        Stream.of(index, index.resolveSibling("reference/commands.md"))
            .flatMap(page -> Page.read(page).links.stream().map(link -> target(page, link)))
            .toList();
    assertEquals(
        List.of(index), pagesIn("docs").stream().filter(page -> !linked.contains(page)).toList());
  }

  @Test
  void findsMissingFilesAndHeadings(@TempDir Path directory) throws IOException {
    String text =
        """
        # A server's `--join`
        [ok](#a-servers---join) [ok](https://example.com) `[code](none.md)`
        [heading](a.md#comment) ![image](none.svg) [reference][r]

            # comment

        [r]: b.md
        """;
    Path page = Files.writeString(directory.resolve("a.md"), text);
    assertEquals(List.of("a.md#comment", "none.svg", "b.md"), brokenLinks(page));
  }

  private static List<Path> pagesIn(String directory) throws IOException {
    try (var files = Files.walk(Sources.root().resolve(directory))) {
      return files
          .filter(
              file -> file.toString().endsWith(".md") && !file.toString().contains(".terraform"))
          .sorted()
          .toList();
    }
  }

  private static List<String> brokenLinks(Path page) {
    return Page.read(page).links.stream()
        .filter(link -> !link.contains("://") && !resolves(page, link))
        .toList();
  }

  private static boolean resolves(Path page, String link) {
    Path target = target(page, link);
    int hash = link.indexOf('#');
    return Files.exists(target)
        && (hash < 0 || Page.read(target).anchors.contains(link.substring(hash + 1)));
  }

  private static Path target(Path page, String link) {
    return link.startsWith("#") ? page : page.resolveSibling(link.split("#", 2)[0]).normalize();
  }

  private static final class Page extends AbstractVisitor {
    private final List<String> links = new ArrayList<>();
    private final List<String> anchors = new ArrayList<>();

    static Page read(Path file) {
      Page page = new Page();
      Parser.builder().build().parse(Sources.read(file)).accept(page);
      return page;
    }

    @Override
    public void visit(Link link) {
      links.add(link.getDestination());
    }

    @Override
    public void visit(Image image) {
      links.add(image.getDestination());
    }

    @Override
    public void visit(Heading heading) {
      String title = TextContentRenderer.builder().build().render(heading).strip();
      anchors.add(title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'));
    }
  }
}
