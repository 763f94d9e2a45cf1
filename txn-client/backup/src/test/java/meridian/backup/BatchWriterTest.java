package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

/// Batches that depend on a reservation (rule N40).
class BatchWriterTest {
  private static final Key RESERVATION = Key.utf8("reserved");
  private static final Key ROW = Key.utf8("row");

  @Test
  void nothingIsWrittenUnderALostReservation() {
    try (Database db = Stores.open()) {
      db.put(RESERVATION, Value.number(7));
      var writer =
          BatchWriter.requiring(db, RESERVATION, Value.number(7), IllegalStateException::new);
      Stores.put(writer, ROW, Value.number(1));
      writer.finish();

      db.put(RESERVATION, Value.number(8));
      Stores.put(writer, ROW, Value.number(2));
      assertThrows(IllegalStateException.class, writer::finish);
      assertEquals(Optional.of(Value.number(1)), db.get(ROW));
    }
  }
}
