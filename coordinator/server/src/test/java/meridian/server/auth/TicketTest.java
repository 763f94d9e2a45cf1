package meridian.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.TreeSet;
import meridian.rights.User;
import org.junit.jupiter.api.Test;

class TicketTest {
  private static final User ADA = new User("ada", "hash", false, new TreeSet<>());
  private static final String KEY = "random";
  private static final Ticket TICKET = new Ticket("correct horse é", 1_000);

  @Test
  void itOpensOnlyForItsUserAndPassword() {
    String text = TICKET.seal(ADA, KEY);
    assertEquals(Optional.of(TICKET), Ticket.open(ADA, KEY, text));
    assertEquals(
        Optional.empty(), Ticket.open(new User("bob", "hash", false, new TreeSet<>()), KEY, text));
    assertEquals(
        Optional.empty(), Ticket.open(new User("ada", "new", false, new TreeSet<>()), KEY, text));
  }

  @Test
  void thePasswordHashAloneOpensNone() {
    assertEquals(Optional.empty(), Ticket.open(ADA, "guessed", TICKET.seal(ADA, KEY)));
  }

  @Test
  void aDamagedOneDoesNotOpen() {
    String text = TICKET.seal(ADA, KEY);
    // The last character has unused bits.
    for (int i = 0; i < text.length() - 1; i++) {
      assertEquals(Optional.empty(), Ticket.open(ADA, KEY, text.substring(0, i)));
      for (char other : new char[] {text.charAt(i) == 'A' ? 'B' : 'A', '!'}) {
        String changed = text.substring(0, i) + other + text.substring(i + 1);
        assertEquals(Optional.empty(), Ticket.open(ADA, KEY, changed));
      }
    }
  }

  @Test
  void itHidesTheLengthOfAPassword() {
    assertEquals(TICKET.seal(ADA, KEY).length(), new Ticket("x", 1).seal(ADA, KEY).length());
  }
}
