package meridian.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Confines the packages that Vert.x may change in any version to one adapter.
class VertxInternalsTest {
  private static final Pattern INTERNAL =
      Pattern.compile("\\bio\\.vertx(\\.\\w+)*\\.(internal|impl)\\b");

  @Test
  void onlyTheAdapterUsesThem() {
    var packages = Sources.byPackage();
    packages
        .values()
        .removeIf(files -> files.stream().map(Sources::read).noneMatch(INTERNAL.asPredicate()));
    assertEquals(Set.of("meridian.vertx"), packages.keySet(), "add a method to the adapter");
  }
}
