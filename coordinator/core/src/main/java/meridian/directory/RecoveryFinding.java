package meridian.directory;

import java.util.List;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;

/// One line of a recovery's report. The directory keeps it, because a rebuild destroys the
/// evidence.
///
/// @param subject a server, shard, transaction, table or sequence
public record RecoveryFinding(String kind, String subject, String detail) {
  public static final String TORN = "torn";
  private static final String ROW = "recovery";

  /// Whether the finding shows damage beyond the loss of the latest commits.
  public boolean isDamage() {
    return List.of(TORN, "incomplete", "lost", "damaged", "unchecked").contains(kind);
  }

  public static void store(Database directory, int report, List<RecoveryFinding> findings) {
    directory.transact(
        tx -> {
          findings.forEach(
              one ->
                  tx.put(
                      Key.tuple(ROW, (long) report, one.kind, one.subject),
                      Value.utf8(one.detail)));
          return true;
        });
  }

  public static List<RecoveryFinding> load(Database directory, int report) {
    return directory.scanInPieces(KeyRange.prefix(Key.tuple(ROW, (long) report))).stream()
        .map(
            row -> {
              List<Object> parts = row.key().toTuple();
              return new RecoveryFinding(
                  (String) parts.get(2), (String) parts.get(3), row.value().toUtf8());
            })
        .toList();
  }
}
