package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reads the resources that list what is built in.
public final class ResourceFiles {
  private ResourceFiles() {}

  /// Returns the entries of a file in the package of `owner`. Each starts at the beginning of a
  /// line, and goes on over the indented lines after it. A line that starts with `--` is a comment.
  public static List<String> entries(Class<?> owner, String name) {
    try (InputStream in = requireNonNull(owner.getResourceAsStream(name))) {
      String text =
          new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^--.*$", "");
      return List.of(text.strip().split("\\R+(?=\\S)"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
