package meridian.harness.junit;

import java.util.List;
import java.util.stream.Stream;

/// The JVM options that in-process nodes need.
final class JvmOptions {
  private JvmOptions() {}

  /// Throws an error that names the missing options, if there are any.
  ///
  /// @param failure why the cluster did not start
  static void requireAll(Throwable failure) {
    List<String> missing =
        Stream.of("java.nio", "sun.nio.ch")
            .filter(name -> !Object.class.getModule().isOpen(name, JvmOptions.class.getModule()))
            .map(name -> "--add-opens java.base/" + name + "=ALL-UNNAMED")
            .toList();
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "the cluster did not start, and this JVM lacks "
              + String.join(" ", missing)
              + ": add that to Surefire's argLine or Gradle's jvmArgs, together with"
              + " --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow",
          failure);
    }
  }
}
