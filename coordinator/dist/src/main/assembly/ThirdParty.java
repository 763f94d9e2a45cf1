import com.fasterxml.jackson.core.JsonFactory;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Writes the licence file of a release: each third-party jar, the notices inside the jars, and the
/// text of each licence. Most jars contain no licence, so the texts come from the SPDX list.
///
/// `java ThirdParty.java libraries.txt SPDX_JAR OUTPUT` describes the jars on its class path, which
/// must include Jackson.
public final class ThirdParty {
  private static final Pattern NOTICE =
      Pattern.compile("(?i)(META-INF/)?[^/]*(licen[cs]e|notice)[^/]*(?<!\\.class)");

  /// A line of `libraries.txt`.
  private record Library(String jars, List<String> licences, String source, String notice) {
    static Library parse(String line) {
      String[] fields = line.split(" *\\| *", -1);
      return new Library(fields[0], List.of(fields[1].split(" ")), fields[2], fields[3]);
    }

    boolean matches(Path jar) {
      return FileSystems.getDefault().getPathMatcher("glob:" + jars).matches(jar.getFileName());
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final Set<String> licences = new TreeSet<>();

  /// Where each distinct notice was found.
  private final Map<String, Set<String>> notices = new LinkedHashMap<>();

  public static void main(String[] args) throws IOException {
    List<Library> libraries =
        Files.readAllLines(Path.of(args[0])).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(Library::parse)
            .toList();
    ThirdParty file = new ThirdParty();
    file.section(
        "Third-party libraries in Meridian",
        """
        Meridian uses these libraries, each under its own licence. A release's lib directory has them
        unmodified. Copies inside Meridian's jars are relocated to the package meridian.shaded.
        """);
    for (Path jar : thirdPartyJars()) {
      String unknown = "add %s and its licence to %s".formatted(jar.getFileName(), args[0]);
      file.add(
          jar,
          libraries.stream()
              .filter(library -> library.matches(jar))
              .findFirst()
              .orElseThrow(() -> new IllegalStateException(unknown)));
    }
    file.notices.forEach((notice, places) -> file.section(String.join("\n", places), notice));
    file.addLicenceTexts(Path.of(args[1]));
    Files.writeString(Path.of(args[2]), file.text.toString().stripLeading());
  }

  private static List<Path> thirdPartyJars() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(file -> file.getFileName().toString().matches("(?!meridian-).*\\.jar"))
        .sorted(Comparator.comparing(Path::getFileName))
        .toList();
  }

  private void add(Path jar, Library library) throws IOException {
    licences.addAll(library.licences());
    text.append(
        "\n%s\n  Licence: %s\n  Source code: %s\n"
            .formatted(
                jar.getFileName(), String.join(" AND ", library.licences()), library.source()));
    if (!library.notice().isEmpty()) {
      text.append("  ").append(library.notice()).append('\n');
    }
    try (var zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (NOTICE.matcher(entry.getName()).matches()) {
          var notice = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
          notices
              .computeIfAbsent(notice, first -> new TreeSet<>())
              .add(entry.getName() + " in " + jar.getFileName());
        }
      }
    }
  }

  private void addLicenceTexts(Path spdxJar) throws IOException {
    try (var spdx = new ZipFile(spdxJar.toFile())) {
      for (String id : licences) {
        ZipEntry entry = spdx.getEntry("resources/stdlicenses/" + id + ".json");
        if (entry == null) {
          throw new IllegalStateException(id + " is not an SPDX licence identifier");
        }
        section("Licence " + id, licenceText(spdx.getInputStream(entry)));
      }
    }
  }

  private static String licenceText(InputStream json) throws IOException {
    try (var parser = new JsonFactory().createParser(json)) {
      while (parser.nextToken() != null) {
        if ("licenseText".equals(parser.currentName())) {
          return parser.nextTextValue();
        }
      }
    }
    throw new IOException("an SPDX licence has no text");
  }

  private void section(String title, String body) {
    String rule = "=".repeat(80);
    text.append("\n%s\n%s\n%s\n\n%s\n".formatted(rule, title, rule, body.stripTrailing()));
  }
}
