package meridian.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The release version of this library, as set by the build.
public final class Version {
  /// The version string, for example `1.2.3`.
  public static final String CURRENT = read();

  private Version() {}

  private static String read() {
    try (InputStream in = Version.class.getResourceAsStream("/meridian/version.properties")) {
      if (in == null) {
        throw new IllegalStateException("meridian/version.properties is not on the class path");
      }
      var properties = new Properties();
      properties.load(in);
      return properties.getProperty("version", "unknown");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
