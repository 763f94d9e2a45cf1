package meridian.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Durations;
import meridian.net.HostPort;

/// Reads typed values from one mapping of the configuration. After an invalid value it records an
/// error and continues with the default, so that the user sees all errors at once. It also records
/// each effective value for `--print-config`.
public final class ConfigSection {

  private static final Pattern BYTES = Pattern.compile("(\\d{1,9})(B|KiB|MiB|GiB|TiB)");

  /// The effective value of a key, for `--print-config`.
  private sealed interface EffectiveValue {
    record Value(String text, String source) implements EffectiveValue {}

    record Below(ConfigSection section) implements EffectiveValue {}
  }

  private final Yaml.Fields fields;
  private final String path;
  private final List<String> complaints;
  private final Map<String, EffectiveValue> taken = new LinkedHashMap<>();

  /// Every key that was looked up, including optional keys that are absent.
  private final Set<String> known = new LinkedHashSet<>();

  private final List<ConfigSection> children = new ArrayList<>();

  /// @param complaints receives the error messages
  public ConfigSection(Yaml.Fields fields, List<String> complaints) {
    this(fields, "", complaints);
  }

  private ConfigSection(Yaml.Fields fields, String path, List<String> complaints) {
    this.fields = fields;
    this.path = path;
    this.complaints = complaints;
  }

  /// Returns the key's text, or the default if it is absent or invalid.
  public String text(String key, String otherwise) {
    return read(key, otherwise, text -> text, text -> text);
  }

  /// Returns the text of a required key.
  ///
  /// @param why the error message if it is missing
  public Optional<String> required(String key, String why) {
    return requirePresent(key, why) ? Optional.of(text(key, "")) : Optional.empty();
  }

  /// Returns a required integer from `least` to `most`, inclusive.
  ///
  /// @return empty if it is missing or invalid
  OptionalLong required(String key, long least, long most, String why) {
    if (!requirePresent(key, why)) {
      return OptionalLong.empty();
    }
    int before = complaints.size();
    long number = number(key, least, least, most);
    return complaints.size() == before ? OptionalLong.of(number) : OptionalLong.empty();
  }

  private boolean requirePresent(String key, String why) {
    Yaml found = fields.fields().get(key);
    boolean there = found instanceof Yaml.Text text && !text.text().isBlank();
    if (!there) {
      addError(key, why);
      known.add(key);
      taken.put(key, new EffectiveValue.Value("", "missing"));
    }
    return there;
  }

  /// Returns an integer from `least` to `most`, inclusive, or the default.
  long number(String key, long otherwise, long least, long most) {
    return read(key, otherwise, text -> parseNumber(text, least, most), String::valueOf);
  }

  /// Returns an optional integer from `least` to `most`, inclusive.
  public Optional<Long> number(String key, long least, long most) {
    return read(
        key,
        Optional.<Long>empty(),
        text -> Optional.of(parseNumber(text, least, most)),
        number -> number.map(String::valueOf).orElse("none"));
  }

  private static long parseNumber(String text, long least, long most) {
    long number = Long.parseLong(text.replace("_", ""));
    if (number < least || number > most) {
      throw new IllegalArgumentException("expected " + least + " to " + most);
    }
    return number;
  }

  boolean flag(String key, boolean otherwise) {
    return read(key, otherwise, ConfigSection::parseFlag, String::valueOf);
  }

  /// Returns the key's boolean value, if it is set.
  Optional<Boolean> flag(String key) {
    return read(
        key,
        Optional.<Boolean>empty(),
        text -> Optional.of(parseFlag(text)),
        flag -> flag.map(String::valueOf).orElse("none"));
  }

  private static boolean parseFlag(String text) {
    return switch (text) {
      case "true", "True", "TRUE" -> true;
      case "false", "False", "FALSE" -> false;
      default -> throw new IllegalArgumentException("expected true or false");
    };
  }

  /// Returns a positive duration such as `80ms`, in microseconds.
  long micros(String key, long otherwise) {
    return read(key, otherwise, ConfigSection::micros, ConfigSection::formatMicros);
  }

  /// Returns a duration that may be zero, which is also its default.
  Duration delay(String key) {
    long micros =
        read(
            key,
            0L,
            text -> text.matches("0(us|ms|s|m|h|d)?") ? 0 : micros(text),
            ConfigSection::formatMicros);
    return Duration.of(micros, ChronoUnit.MICROS);
  }

  /// Returns a positive size such as `64MiB`, in bytes.
  public long bytes(String key, long otherwise) {
    return read(key, otherwise, ConfigSection::parseBytes, ConfigSection::formatBytes);
  }

  HostPort address(String key, HostPort otherwise) {
    return read(key, otherwise, HostPort::parse, HostPort::toString);
  }

  /// Returns the key's address, if it is set.
  public Optional<HostPort> address(String key) {
    return read(
        key,
        Optional.<HostPort>empty(),
        text -> Optional.of(HostPort.parse(text)),
        address -> address.map(HostPort::toString).orElse("none"));
  }

  /// Returns a required path. A relative one is resolved against [#folder].
  public Optional<Path> path(String key, String why) {
    Optional<String> text = required(key, why);
    Path folder = fields.fields().containsKey(key) ? place(key).folder() : Path.of("");
    try {
      return text.map(name -> folder.resolve(name).normalize());
    } catch (InvalidPathException unwritable) {
      addError(key, "invalid path: " + unwritable.getMessage());
      return Optional.empty();
    }
  }

  /// Returns the key's text, or its nested keys in flag syntax: `name=value,name=value`.
  public String joined(String key) {
    if (!(fields.fields().get(key) instanceof Yaml.Fields below)) {
      return text(key, "");
    }
    String text =
        below.fields().entrySet().stream()
            .map(e -> e.getKey() + "=" + (e.getValue() instanceof Yaml.Text t ? t.text() : ""))
            .collect(Collectors.joining(","));
    recordValue(key, text);
    return text;
  }

  /// Returns the base of relative paths in the key's value: the directory of its file, or the
  /// working directory for a flag or variable.
  public Path folder(String key) {
    return place(key).folder();
  }

  /// Returns the items of a YAML list or of a comma-separated value; empty if the key is absent.
  public List<String> texts(String key) {
    List<String> texts = new ArrayList<>();
    switch (Optional.ofNullable(fields.fields().get(key))
        .orElse(Yaml.Fields.empty(fields.place()))) {
      case Yaml.Text single -> {
        if (!single.text().isBlank()) {
          texts.addAll(List.of(single.text().split(",", -1)));
        }
      }
      case Yaml.Items list -> {
        for (Yaml item : list.items()) {
          if (item instanceof Yaml.Text text) {
            texts.add(text.text());
          } else {
            complaints.add(item.place() + ": " + path + key + ": expected a list of single values");
          }
        }
      }
      case Yaml.Fields none -> {
        if (has(key)) {
          addError(key, "expected a list like [a, b]");
        }
      }
    }
    recordValue(key, texts.toString());
    return texts;
  }

  /// Returns the section nested under the key, which is empty if the key is absent.
  public ConfigSection subsection(String key) {
    Yaml found = fields.fields().get(key);
    if (found != null && !(found instanceof Yaml.Fields)) {
      String text = found instanceof Yaml.Text single ? single.text() : "";
      addError(
          key,
          "expected nested keys"
              + (InvisibleCharacters.reveal(text).equals(text) ? "" : ", found '" + text + "'"));
    }
    Yaml.Fields inner = found instanceof Yaml.Fields f ? f : Yaml.Fields.empty(fields.place());
    ConfigSection section = new ConfigSection(inner, path + key + ".", complaints);
    known.add(key);
    children.add(section);
    taken.put(key, new EffectiveValue.Below(section));
    return section;
  }

  /// Returns a section for each mapping in the key's list; none if the key is absent.
  public List<ConfigSection> subsections(String key) {
    List<ConfigSection> sections = new ArrayList<>();
    Yaml found = fields.fields().get(key);
    if (found instanceof Yaml.Items list) {
      for (Yaml item : list.items()) {
        if (item instanceof Yaml.Fields inner) {
          String name = path + key + "[" + sections.size() + "].";
          sections.add(new ConfigSection(inner, name, complaints));
        } else {
          complaints.add(item.place() + ": " + path + key + ": expected keys and values");
        }
      }
    } else if (found != null) {
      addError(key, "expected a list");
    }
    children.addAll(sections);
    recordValue(key, sections.size() + " of them");
    return sections;
  }

  public boolean has(String key) {
    known.add(key);
    return fields.fields().containsKey(key);
  }

  public Optional<Yaml> raw(String key) {
    recordValue(key, "");
    return Optional.ofNullable(fields.fields().get(key));
  }

  public void addError(String key, String what) {
    complaints.add(where(key) + ": " + what);
  }

  /// Reports each key that has not been read as unknown.
  public void rejectUnknownKeys() {
    fields
        .fields()
        .forEach(
            (key, value) -> {
              if (!taken.containsKey(key)) {
                complaints.add(
                    value.place()
                        + ": unknown key '"
                        + path
                        + key
                        + "'; "
                        + RemovedKeys.upgradeStep(path + key)
                            .orElseGet(() -> "valid keys: " + String.join(", ", known)));
              }
            });
  }

  /// The full name of every key that was looked up here or below, with the default that applied.
  /// The text is empty if the key was set or has no default.
  Map<String, String> defaults() {
    Map<String, String> defaults = new LinkedHashMap<>();
    for (String key : known) {
      boolean isSet = fields.fields().containsKey(key);
      switch (taken.getOrDefault(key, new EffectiveValue.Value("", "missing"))) {
        case EffectiveValue.Value value -> defaults.put(path + key, isSet ? "" : value.text());
        case EffectiveValue.Below _ -> {}
      }
    }
    children.forEach(child -> defaults.putAll(child.defaults()));
    return defaults;
  }

  /// Prints the effective values as YAML, each with its source.
  void print(String indent, StringBuilder out) {
    taken.forEach(
        (key, what) -> {
          switch (what) {
            case EffectiveValue.Value value ->
                out.append(
                    "%-40s # %s%n".formatted(indent + key + ": " + value.text(), value.source()));
            case EffectiveValue.Below below -> {
              out.append(indent).append(key).append(":\n");
              below.section.print(indent + "  ", out);
            }
          }
        });
  }

  private ConfigLocation place(String key) {
    Yaml found = fields.fields().get(key);
    return found == null ? fields.place() : found.place();
  }

  private String where(String key) {
    return place(key) + ": " + path + key;
  }

  private Optional<Yaml.Text> single(String key) {
    Yaml found = fields.fields().get(key);
    if (found == null) {
      return Optional.empty();
    }
    if (!(found instanceof Yaml.Text text)) {
      addError(key, "expected a single value");
      return Optional.empty();
    }
    return Optional.of(text);
  }

  private <T> T read(
      String key, T otherwise, Function<String, T> parse, Function<T, String> shown) {
    Optional<Yaml.Text> found = single(key);
    T value = otherwise;
    if (found.isPresent()) {
      String text = found.get().text().strip();
      try {
        value = parse.apply(text);
      } catch (NumberFormatException notANumber) {
        addError(key, "'" + text + "' is not a whole number");
      } catch (IllegalArgumentException wrong) {
        addError(key, "'" + text + "': " + wrong.getMessage());
      }
    }
    recordValue(key, shown.apply(value));
    return value;
  }

  private void recordValue(String key, String text) {
    taken.put(key, new EffectiveValue.Value(text, has(key) ? place(key).toString() : "default"));
  }

  /// Parses a duration, and returns it in microseconds.
  ///
  /// @throws IllegalArgumentException unless it is a positive number with a unit, such as `80ms`
  public static long micros(String text) {
    return Durations.parseMicros(text)
        .filter(micros -> micros > 0)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected a duration with its unit, such as 80ms, 5s or 1h"));
  }

  private static String formatMicros(long micros) {
    return micros % 1_000_000 == 0
        ? micros / 1_000_000 + "s"
        : micros % 1_000 == 0 ? micros / 1_000 + "ms" : micros + "us";
  }

  public static long parseBytes(String text) {
    Matcher matcher = BYTES.matcher(text);
    if (!matcher.matches() || Long.parseLong(matcher.group(1)) == 0) {
      throw new IllegalArgumentException("expected a size with its unit, such as 64MiB");
    }
    int power = List.of("B", "KiB", "MiB", "GiB", "TiB").indexOf(matcher.group(2));
    long count = Long.parseLong(matcher.group(1));
    if (count > Long.MAX_VALUE >> (10 * power)) {
      throw new IllegalArgumentException("expected a size below 8388608TiB");
    }
    return count << (10 * power);
  }

  public static String formatBytes(long bytes) {
    List<String> units = List.of("B", "KiB", "MiB", "GiB", "TiB");
    int power = Math.min(units.size() - 1, Long.numberOfTrailingZeros(bytes) / 10);
    return (bytes >> (10 * power)) + units.get(power);
  }
}
