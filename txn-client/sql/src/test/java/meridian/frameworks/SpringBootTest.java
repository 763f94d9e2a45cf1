package meridian.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.Stream;
import meridian.sql.Local;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.ObjectOptimisticLockingFailureException;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
class SpringBootTest extends Served {
  @Entity(name = "account")
  static class Account {
    @Id int id;
    @Version int version;
    int balance;
  }

  @EnableAutoConfiguration
  static class Application {
    @Bean
    PersistenceManagedTypes entities() {
      return PersistenceManagedTypes.of(Account.class.getName());
    }
  }

  static class Empty {}

  private static ConfigurableApplicationContext start(Class<?> application, String... settings) {
    // Prevents Spring Boot from reconfiguring the logging of all later tests in this JVM.
    System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    return new SpringApplicationBuilder(application)
        .properties("spring.main.banner-mode=off")
        .registerShutdownHook(false)
        .run(Stream.of(settings).map(setting -> "--" + setting).toArray(String[]::new));
  }

  @Test
  void theUrlSufficesForJpaFlywayLiquibaseAndJooq(@TempDir Path scripts)
      throws IOException, SQLException {
    Files.writeString(
        scripts.resolve("V1__accounts.sql"),
        "create table account(id int primary key, version int, balance int);\n"
            + "insert into account values (1, 0, 0);");
    Path changes = Files.writeString(scripts.resolve("changes.sql"), "create table audit(n int)");
    try (ConfigurableApplicationContext boot =
        start(
            Application.class,
            "spring.datasource.url=" + url,
            "spring.flyway.locations=filesystem:" + scripts,
            "spring.flyway.baseline-on-migrate=true", // Liquibase may have run first
            "spring.flyway.baseline-version=0",
            "spring.liquibase.url=" + url,
            "spring.liquibase.change-log=" + changes.toUri())) {
      assertEquals(SQLDialect.POSTGRES, boot.getBean(DSLContext.class).dialect());
      assertEquals(1, boot.getBean(JdbcTemplate.class).update("insert into audit values (1)"));

      EntityManager jpa =
          SharedEntityManagerCreator.createSharedEntityManager(
              boot.getBean(EntityManagerFactory.class));
      TransactionTemplate transactions = boot.getBean(TransactionTemplate.class);
      assertThrows(
          ObjectOptimisticLockingFailureException.class,
          () ->
              transactions.execute(
                  status -> {
                    jpa.find(Account.class, 1).balance += 1;
                    return Local.state(c, "update account set balance = 10, version = 1");
                  }));
      transactions.execute(status -> jpa.find(Account.class, 1).balance += 1);
    }
    // The table must still exist. If Spring Boot mistook the database for an embedded one,
    // Hibernate
    // would have dropped it.
    assertEquals("2 11", Local.rows(c, "select version, balance from account"));
  }

  @Test
  void otherUrlsAndANamedDriverAreLeftAlone() {
    try (ConfigurableApplicationContext boot =
        start(
            Empty.class,
            "spring.datasource.url=jdbc:h2:mem:",
            "spring.flyway.url=" + url,
            "spring.liquibase.url=" + url,
            "spring.liquibase.driverClassName=com.example.Tracing")) {
      var settings = boot.getEnvironment();
      assertNull(settings.getProperty("spring.datasource.driver-class-name"));
      assertEquals(
          "meridian.jdbc.MeridianDriver", settings.getProperty("spring.flyway.driver-class-name"));
      assertEquals(
          "com.example.Tracing", settings.getProperty("spring.liquibase.driver-class-name"));
    }
  }
}
