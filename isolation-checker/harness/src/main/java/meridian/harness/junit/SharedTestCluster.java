package meridian.harness.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.Batch;
import meridian.client.ConnectionObservers;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.ReadOptions;
import meridian.files.FileTrees;
import meridian.harness.cluster.LocalCluster;
import meridian.model.KeyRange;
import meridian.sql.catalog.Catalog;
import meridian.txn.Entry;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The cluster shared by the tests of a class. Its temporary directory is deleted on close.
///
/// @param cleaner an unrecorded connection that empties the store
@SuppressWarnings("deprecation") // before 5.13, JUnit closes only a CloseableResource
record SharedTestCluster(
    LocalCluster cluster, Database cleaner, ApplicationConnections application, Path folder)
    implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  private static final int ROWS = 500;

  static SharedTestCluster start(int nodes) {
    try {
      Path folder = Files.createTempDirectory("meridian-test-");
      LocalCluster cluster = LocalCluster.start(folder, nodes);
      Database cleaner = Meridian.connect(cluster.endpoints());
      var application = new ApplicationConnections(cluster.endpoints());
      ConnectionObservers.add(application);
      return new SharedTestCluster(cluster, cleaner, application, folder);
    } catch (RuntimeException | LinkageError failure) {
      JvmOptions.requireAll(failure);
      throw failure;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the cluster was starting", interrupted);
    }
  }

  /// Returns an empty SQL catalog for the next test, if a JDBC connection may still be open. Such a
  /// connection caches definitions by catalog version and object number, so neither may restart
  /// from zero.
  Optional<Catalog> nextCatalog() {
    if (!application.anyOpen()) {
      return Optional.empty();
    }
    return Optional.of(cleaner.read(ReadOptions.STRICT, Catalog::read))
        .filter(last -> last.version() > 0)
        .map(last -> new Catalog(last.version() + 1, last.numberLast(), new TreeMap<>()));
  }

  /// Removes the keys and procedures of earlier tests.
  void empty() {
    List<Entry> rows = cleaner.scan(KeyRange.ALL).limit(ROWS).list();
    while (!rows.isEmpty()) {
      Batch batch = new Batch();
      rows.forEach(row -> batch.delete(row.key()));
      cleaner.withReservedKeys().batch(batch);
      // Resume after the last key, so that the loop ends even if the application keeps rewriting
      // its keys.
      var rest = new KeyRange(rows.getLast().key().next(), Optional.empty());
      rows = rows.size() < ROWS ? List.of() : cleaner.scan(rest).limit(ROWS).list();
    }
    cleaner.procedures().list().stream()
        .map(procedure -> procedure.name())
        .distinct()
        .forEach(cleaner.procedures()::remove);
  }

  @Override
  public void close() throws IOException {
    ConnectionObservers.remove(application);
    cleaner.close();
    cluster.close();
    FileTrees.delete(folder);
  }
}
