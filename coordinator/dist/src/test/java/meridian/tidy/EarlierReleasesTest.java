package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.identity.SupportWindow;
import org.junit.jupiter.api.Test;

/// Keeps the product's past in the packages named `upgrade`. Other code may name only the previous
/// release, beside which it must run. When [SupportWindow] moves on, this test thus lists the code
/// that can be deleted.
class EarlierReleasesTest {
  private static final Pattern LINE_BREAK = Pattern.compile("\\n\\s*///?|\"\\s*\\+\\s*\"");

  /// Matches a release by its number, or as an unspecified one. H2 has a `LegacyDateTimeUtils`.
  private static final Pattern MENTION =
      Pattern.compile(
          "(?<![\\d.])0\\.(?<minor>[1-9]\\d*)\\.0(?!\\.?\\d)"
              + "|(?i:\\b(earlier|older|old|former) +(Meridian +)?releases?\\b"
              + "|legacy(?!DateTimeUtils))");

  private static final int PREVIOUS_MINOR =
      Integer.parseInt(SupportWindow.PREVIOUS_RELEASE.split("\\.", -1)[1]);

  @Test
  void onlyUpgradePackagesMentionThem() {
    var packages = Sources.byPackage();
    packages.keySet().removeIf(name -> List.of(name.split("\\.", -1)).contains("upgrade"));
    assertEquals(
        List.of(),
        packages.values().stream()
            .flatMap(List::stream)
            .flatMap(file -> mentions(Sources.read(file)).map(m -> file.getFileName() + ": " + m))
            .toList(),
        "delete the code, move it to an upgrade package, or call the stored form by its own name");
  }

  @Test
  void findsNumbersAndPhrasesButNotAddresses() {
    String source =
        """
        /// Release 0.3.0 and %s, at 10.1.0.1 or 0.0.0.0, as in 0.1.0. Earlier
        /// releases have a readLegacyLog.
        """
            .formatted(SupportWindow.PREVIOUS_RELEASE);
    assertEquals(
        List.of("0.3.0", "0.1.0", "Earlier releases", "Legacy"), mentions(source).toList());
  }

  private static Stream<String> mentions(String source) {
    return MENTION
        .matcher(LINE_BREAK.matcher(source).replaceAll(""))
        .results()
        .filter(
            found ->
                found.group("minor") == null
                    || Integer.parseInt(found.group("minor")) < PREVIOUS_MINOR)
        .map(MatchResult::group);
  }
}
