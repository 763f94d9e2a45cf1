package meridian.server.auth;

import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.client.Database;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.control.PeriodicTask;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.PolledDirectoryValue;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.tls.Certificates;
import meridian.tls.Revoked;

/// Exchanges a node's revoked certificates with the directory, so that they reach all nodes, and
/// outlast every copy of the revocation list.
public final class RevocationSync implements PolledDirectoryValue.Rows<SortedSet<String>> {
  private static final String TAG = "revoked-certificate";
  private static final Key CHANGES = Key.tuple("revoked-certificates");
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private RevocationSync() {}

  public static PeriodicTask task(Certificates certificates, Supplier<Database> directory) {
    var stored =
        new CachedDirectoryValue<>(CHANGES, new RevocationSync(), directory, System::nanoTime);
    return new PeriodicTask(
        "revocation-sync",
        INTERVAL,
        () -> {
          SortedSet<String> known = stored.refresh();
          List<String> own =
              certificates
                  .revoke(Revoked.parse(String.join("\n", known)))
                  .toText()
                  .lines()
                  .toList();
          if (!known.containsAll(own)) {
            stored.<RuntimeException>change(
                before -> {
                  var all = new TreeSet<>(before);
                  all.addAll(own);
                  return all;
                });
          }
        });
  }

  @Override
  public SortedSet<String> read(ReadTransaction tx, long changes) {
    return tx.scan(KeyRange.tuple(TAG)).stream()
        .map(row -> (String) row.key().toTuple().get(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void write(Transaction tx, SortedSet<String> before, SortedSet<String> after) {
    after.stream()
        .filter(line -> !before.contains(line))
        .forEach(line -> tx.put(Key.tuple(TAG, line), Value.utf8("")));
  }
}
