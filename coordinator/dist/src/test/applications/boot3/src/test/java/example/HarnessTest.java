package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import meridian.client.Database;
import meridian.harness.junit.MeridianTest;
import meridian.model.Key;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;

/// Runs servers beside Spring Boot 3's Netty, Jackson and JUnit, and an older protobuf.
@MeridianTest
class HarnessTest {
  record Counter(Database db) {
    long next() {
      return db.add(Key.utf8("counter"), 1);
    }
  }

  @Test
  void aBeanUsesTheRecordedConnection(Database db) {
    var application = new SpringApplication(Counter.class);
    application.addInitializers(context -> context.getBeanFactory().registerSingleton("db", db));
    try (var context = application.run()) {
      assertEquals(1, context.getBean(Counter.class).next());
    }
  }
}
