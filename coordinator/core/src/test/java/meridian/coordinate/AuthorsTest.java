package meridian.coordinate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.storage.Feature;
import org.junit.jupiter.api.Test;

/// Rule T28.
class AuthorsTest {
  private static List<String> authorsWithout(Feature... unused) {
    var fixture = new CoordinatorFixture();
    fixture.unused.addAll(List.of(unused));
    fixture.logins.put(CoordinatorFixture.CLIENT, "ada");
    fixture.commit(CoordinatorFixture.put("a"), CoordinatorFixture.put("z"));
    return fixture.part(CoordinatorFixture.HIGH).authors();
  }

  @Test
  void onlyAClusterWithALedgerSendsAuthors() {
    assertEquals(List.of("ada"), authorsWithout());
    assertEquals(List.of(), authorsWithout(Feature.LEDGER));
  }
}
