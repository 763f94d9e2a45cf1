package meridian.frameworks;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.jdbc.MeridianDriver;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/// Supplies Spring Boot with the driver class for a Meridian URL. Boot has a fixed list of URL
/// prefixes, and would otherwise fail, or fall back to an embedded database on the class path.
///
/// Unlike `EnvironmentPostProcessor`, this interface has the same name in Boot 3 and 4.
public final class SpringBootDefaults
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  /// For each property that names a driver, the properties that may hold its URL, by precedence.
  private static final Map<String, List<String>> URLS =
      Map.of(
          "spring.datasource.driver-class-name",
          List.of("spring.datasource.hikari.jdbc-url", "spring.datasource.url"),
          "spring.flyway.driver-class-name",
          List.of("spring.flyway.url"),
          "spring.liquibase.driver-class-name",
          List.of("spring.liquibase.url"));

  public SpringBootDefaults() {}

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    context.getEnvironment().getPropertySources().addLast(new Drivers(context.getEnvironment()));
  }

  /// A property source that derives the driver class from the JDBC URL. It reads the URL at each
  /// lookup, because tests and configuration servers add it late.
  private static final class Drivers extends PropertySource<Object> {
    /// The environment that holds the URLs. It is not passed to the superclass as its source,
    /// because Boot would recurse into it endlessly.
    private final Environment environment;

    Drivers(Environment environment) {
      super("meridianDefaults");
      this.environment = environment;
    }

    @Override
    public @Nullable Object getProperty(String name) {
      return URLS.getOrDefault(name, List.of()).stream()
          .map(environment::getProperty)
          .filter(Objects::nonNull)
          .findFirst()
          .filter(new MeridianDriver()::acceptsURL)
          .map(url -> MeridianDriver.class.getName())
          .orElse(null);
    }
  }
}
