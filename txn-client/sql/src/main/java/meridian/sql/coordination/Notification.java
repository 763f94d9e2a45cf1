package meridian.sql.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Sha256;
import meridian.client.Revision;
import meridian.client.Transaction;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;

/// A message of NOTIFY. It is a write of its transaction, so listeners see it exactly if that
/// commits.
///
/// @param sender the process ID of the notifying session
public record Notification(int sender, String channel, String payload) {
  private static final int CHANNEL_BYTES_MAX = 63;
  private static final int PAYLOAD_BYTES_MAX = 7_999;

  /// Watches read a key's history, so the key itself need not last.
  private static final Duration TTL = Duration.ofSeconds(5);

  /// Orders the notifications of a transaction.
  private static final AtomicLong SENT = new AtomicLong();

  public static void checkChannel(String name) {
    if (name.isEmpty() || name.getBytes(UTF_8).length > CHANNEL_BYTES_MAX) {
      throw new SqlError("22023", "a channel name must have 1 to " + CHANNEL_BYTES_MAX + " bytes");
    }
  }

  /// Adds this notification to a transaction, unless that already has an equal one.
  public void send(Transaction tx, DatabaseId database) {
    checkChannel(channel);
    if (payload.getBytes(UTF_8).length > PAYLOAD_BYTES_MAX) {
      throw new SqlError(
          "22023",
          "payload string too long: the limit is "
              + PAYLOAD_BYTES_MAX
              + " bytes; send the key of a row instead");
    }
    if (hasNul()) {
      throw new SqlError("22021", "a notification cannot contain the character U+0000");
    }
    byte[] content = new TupleWriter().integer(sender).text(channel).text(payload).toBytes();
    Key key =
        Key.wrap(
            new TupleWriter()
                .raw(SqlKeyLayout.notifications(database).start().unsafeBytes())
                .text(tx.id().toString())
                .bytes(Sha256.start().digest(content))
                .toBytes());
    if (tx.growth().isStaged()
        ? tx.get(key).isEmpty()
        : tx.own(KeyRange.point(key), false).isEmpty()) {
      tx.put(
          key,
          Value.wrap(new TupleWriter().integer(SENT.incrementAndGet()).raw(content).toBytes()),
          TTL);
    }
  }

  /// PostgreSQL's protocol ends each text with that character.
  private boolean hasNul() {
    return channel.indexOf(0) >= 0 || payload.indexOf(0) >= 0;
  }

  /// Returns the notifications in a revision of [SqlKeyLayout#notifications], in the order of
  /// sending.
  public static List<Notification> in(Revision revision) {
    var numbered = new ArrayList<Map.Entry<Long, Notification>>();
    for (Change change : revision.changes()) {
      if (change.isDeletion()) {
        continue;
      }
      var in = new TupleReader(change.value().orElseThrow().unsafeBytes());
      try {
        numbered.add(
            Map.entry(in.integer(), new Notification((int) in.integer(), in.text(), in.text())));
      } catch (IllegalArgumentException notOfSql) {
        // A key-value client has written this key.
      }
    }
    return numbered.stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .filter(one -> !one.hasNul())
        .toList();
  }
}
