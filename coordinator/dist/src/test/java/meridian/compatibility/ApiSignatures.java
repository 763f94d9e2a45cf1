package meridian.compatibility;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Records a release's API as text, and compares the classes on the class path with it.
///
/// ```text
/// ApiSignatures record CLASS_NAME_REGEX JAR... > api.txt
/// ApiSignatures check api.txt
/// ```
///
/// The text has the name of each class, followed by the indented lines of its [ClassApi].
final class ApiSignatures {
  private static final String INDENT = "  ";

  private ApiSignatures() {}

  public static void main(String[] args) throws IOException {
    switch (args[0]) {
      case "record" ->
          recordJars(
              Pattern.compile(args[1]).asMatchPredicate(), List.of(args).subList(2, args.length));
      case "check" -> {
        List<String> recorded = Files.readAllLines(Path.of(args[1]));
        for (String problem : compare(recorded, ClassLoader.getSystemClassLoader())) {
          Checks.reportDifference(problem);
        }
      }
      default -> throw new IllegalArgumentException(args[0] + ": use record or check");
    }
  }

  private static void recordJars(Predicate<String> isSelected, List<String> jars)
      throws IOException {
    var names = new TreeSet<String>();
    var urls = new ArrayList<URL>();
    for (String jar : jars) {
      urls.add(Path.of(jar).toUri().toURL());
      try (var zip = new ZipFile(jar)) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.endsWith(".class"))
            .map(name -> name.replaceFirst("\\.class$", "").replace('/', '.'))
            .filter(isSelected)
            .forEach(names::add);
      }
    }
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      record(names, loader).forEach(System.out::println);
    }
  }

  static List<String> record(Set<String> names, ClassLoader loader) {
    var lines = new ArrayList<String>();
    for (String name : names) {
      ClassApi.ofPublic(name, loader)
          .ifPresent(
              api -> {
                lines.add(name);
                api.lines(names::contains).forEach(line -> lines.add(INDENT + line));
              });
    }
    return lines;
  }

  /// Returns the changes that would break an application of the recorded release.
  static List<String> compare(List<String> recorded, ClassLoader loader) {
    Checks.check(!recorded.isEmpty(), "no signatures were recorded");
    var classes = new LinkedHashMap<String, List<String>>();
    for (String line : recorded) {
      if (line.startsWith(INDENT)) {
        classes.lastEntry().getValue().add(line.strip());
      } else {
        classes.put(line, new ArrayList<>());
      }
    }
    var problems = new ArrayList<String>();
    classes.forEach(
        (name, released) ->
            ClassApi.ofPublic(name, loader)
                .map(api -> differences(released, api.lines(_ -> true)))
                .orElse(List.of("is missing or not public"))
                .forEach(problem -> problems.add(name + " " + problem)));
    return problems;
  }

  private static List<String> differences(List<String> released, List<String> current) {
    boolean isExtensible = released.contains(ClassApi.EXTENSIBLE);
    var problems = new ArrayList<String>();
    for (String line : released) {
      if (current.stream().noneMatch(candidate -> satisfies(candidate, line, isExtensible))) {
        problems.add("lost: " + line);
      }
    }
    for (String line : current) {
      if (isExtensible && line.startsWith("abstract ") && !released.contains(line)) {
        problems.add("gained: " + line);
      }
    }
    return problems;
  }

  /// A member may lose a restriction, but not gain one that an application could notice.
  private static boolean satisfies(String current, String released, boolean isExtensible) {
    String relaxed = current;
    String required = released;
    for (String restriction : List.of("abstract ", "final ", "protected ")) {
      boolean affectsOnlySubclasses = released.contains("(") && !restriction.equals("protected ");
      if (released.contains(restriction) || (affectsOnlySubclasses && !isExtensible)) {
        relaxed = relaxed.replace(restriction, "");
        required = required.replace(restriction, "");
      }
    }
    return relaxed.equals(required);
  }
}
