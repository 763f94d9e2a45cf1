package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Compares the generated blocks of the manual with the code.
public final class GeneratedPage {
  private static final String UPDATE = "meridian.docs.update";

  private GeneratedPage() {}

  /// Checks a page that is generated entirely. With `-Dmeridian.docs.update=true`, rewrites it
  /// instead.
  public static void checkWhole(String page, String expected) throws IOException {
    Path file = Sources.root().resolve(page);
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, expected);
    } else {
      assertEquals(expected, Files.exists(file) ? Files.readString(file) : "", stale(page));
    }
  }

  /// Checks the lines from `<!-- generated: NAME -->` to the next blank line or the end of the
  /// page. With `-Dmeridian.docs.update=true`, rewrites them instead.
  public static synchronized void check(String page, String name, String expected)
      throws IOException {
    Path file = Sources.root().resolve(page);
    String text = Files.readString(file);
    String marker = "<!-- generated: " + name + " -->\n";
    assertTrue(text.contains(marker), page + " lacks " + marker);
    int start = text.indexOf(marker) + marker.length();
    int blank = text.indexOf("\n\n", start - 1);
    int end = blank < 0 ? text.length() : blank + 1;
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, text.substring(0, start) + expected + text.substring(end));
    } else {
      assertEquals(expected, text.substring(start, end), stale(page));
    }
  }

  private static String stale(String page) {
    return page + " is stale: run this test with -D" + UPDATE + "=true";
  }
}
