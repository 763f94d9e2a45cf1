package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.UserSpace;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class PermanentRowsTest {
  @Test
  void aBackupOmitsAFederationsRequestResults() {
    Key result = RequestResults.key(1, "ada", "1");
    assertEquals(
        Optional.empty(),
        Row.of(result, Optional.of(Value.EMPTY), Lifetime.none(), Timestamp.ZERO).value());
  }

  private static final Optional<Value> VALUE = Optional.of(Value.utf8("v"));

  @Test
  void onlyLiveKeysOfApplicationsBecomePermanent() throws IOException {
    var plain = new Row(Key.utf8("a"), VALUE);
    var stored =
        new ArrayDeque<>(
            List.of(
                plain,
                expiring(Key.utf8("b"), 10),
                expiring(Key.utf8("c"), 11),
                expiring(UserSpace.RECEIPTS.key("ada", "1"), 11)));
    var source =
        new RowIterator() {
          @Override
          public Optional<Row> next() {
            return Optional.ofNullable(stored.poll());
          }

          @Override
          public void close() {}
        };
    try (var rows = new PermanentRows(source, Timestamp.ofMillis(10))) {
      assertEquals(Optional.of(plain), rows.next());
      assertEquals(Optional.of(new Row(Key.utf8("c"), VALUE)), rows.next());
      assertEquals(Optional.empty(), rows.next());
    }
  }

  private static Row expiring(Key key, long millis) {
    return new Row(key, VALUE, Optional.of(Timestamp.ofMillis(millis)));
  }
}
