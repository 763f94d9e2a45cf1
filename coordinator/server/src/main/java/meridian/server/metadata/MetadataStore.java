package meridian.server.metadata;

import io.vertx.core.Future;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.RangeScan;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.directory.ChangeRefusedException;
import meridian.directory.Policy;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.UserStore;
import meridian.storage.Feature;
import meridian.txn.ClientMessage.RestoreMetadata.Step;
import meridian.txn.Entry;
import meridian.txn.MetadataRow;

/// Reads metadata from the directory, and restores it there. Methods wait for the directory, and
/// throw a [meridian.client.MeridianException] if it cannot be reached.
public final class MetadataStore {
  /// Refuses a policy whose commit mode this cluster cannot have.
  public interface PolicyCheck {
    void check(Policy policy) throws ChangeRefusedException;
  }

  private final PolicyCheck policies;
  private final UserStore users;
  private final Supplier<NodeServer> node;

  public MetadataStore(UserStore users, Supplier<NodeServer> node) {
    this(users, node, _ -> {});
  }

  public MetadataStore(UserStore users, Supplier<NodeServer> node, PolicyCheck policies) {
    this.policies = policies;
    this.users = users;
    this.node = node;
  }

  /// Returns the next page of rows, starting at `from`; empty at the end.
  ///
  /// @param at the read timestamp, or zero for the latest state
  List<MetadataRow> page(Timestamp at, Key from) {
    Database directory = users.database();
    for (MetadataRowFamily family : MetadataRowFamily.ALL) {
      if (family.keys().isBelowEnd(from)) {
        KeyRange left = family.keys().intersect(KeyRange.from(from));
        RangeScan scan =
            at.equals(Timestamp.ZERO)
                ? directory.scanInPieces(left)
                : directory.scan(left, ReadOptions.at(at));
        Iterator<List<Entry>> pages = scan.pages().iterator();
        while (pages.hasNext()) {
          List<MetadataRow> rows =
              pages.next().stream()
                  .map(row -> family.row(row.key(), row.value()))
                  .filter(MetadataRowFamily::isPortable)
                  .toList();
          if (!rows.isEmpty()) {
            return rows;
          }
        }
      }
    }
    return List.of();
  }

  /// Validates backed-up rows, and atomically adds those that the directory lacks. A refusal means
  /// that none was added, unless it comes from [#enableAuthentication].
  void restore(Step step, List<MetadataRow> rows) throws ChangeRefusedException {
    Set<MetadataRowFamily.Kind> kinds = EnumSet.noneOf(MetadataRowFamily.Kind.class);
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    for (MetadataRow row : rows) {
      MetadataRowFamily family = MetadataRowFamily.of(row);
      kinds.add(family.kind());
      features.addAll(family.features(row));
      Optional<Policy> policy = family.policy(row);
      if (policy.isPresent()) {
        policies.check(policy.get());
      }
    }
    for (Feature feature : features) {
      requireUsable(feature);
    }
    users
        .database()
        .<List<MetadataRow>, ChangeRefusedException>read(
            ReadOptions.STRICT, tx -> missing(tx, rows));
    if (step == Step.CHECK) {
      return;
    }
    for (Feature feature : features) {
      require(node.get().begin(feature));
    }
    users
        .database()
        .<ChangeRefusedException>transact(
            tx -> {
              missing(tx, rows).forEach(row -> tx.put(row.key(), row.value()));
              kinds.forEach(kind -> tx.add(kind.counter(), 1));
            });
    if (step == Step.WRITE_LAST && kinds.contains(MetadataRowFamily.Kind.USERS)) {
      enableAuthentication();
    }
  }

  private static List<MetadataRow> missing(ReadTransaction tx, List<MetadataRow> rows)
      throws ChangeRefusedException {
    Map<Key, Value> there = tx.getAll(rows.stream().map(MetadataRow::key).toList());
    for (MetadataRow row : rows) {
      if (!there.getOrDefault(row.key(), row.value()).equals(row.value())) {
        throw new ChangeRefusedException(
            "the cluster has another '%s', and a restore replaces nothing".formatted(row.name()));
      }
    }
    return rows.stream().filter(row -> !there.containsKey(row.key())).toList();
  }

  private void requireUsable(Feature feature) throws ChangeRefusedException {
    if (node.get().features().isInUse(feature)) {
      return;
    }
    if (!node.get().self().isServer()) {
      throw new ChangeRefusedException(
          "a coordinator without a disk cannot turn on '%s': connect to a server"
              .formatted(feature.label()));
    }
    require(node.get().enableRefusal(feature));
  }

  /// Enables authentication. It runs after the users have been committed, so its errors state that
  /// they remain restored.
  void enableAuthentication() throws ChangeRefusedException {
    try {
      // The no-op change loads the users, which this node needs before it requires passwords.
      if (users.change(same -> same).byName().values().stream().noneMatch(User::isAdmin)) {
        throw new ChangeRefusedException("no user is an administrator: add one");
      }
      require(node.get().begin(Feature.USERS));
    } catch (ChangeRefusedException why) {
      throw new ChangeRefusedException(
          "the users are restored, but the restore has not turned passwords on: "
              + why.getMessage());
    } catch (Users.BadChange nothingWasChanged) {
      throw new IllegalStateException(nothingWasChanged);
    }
  }

  private static void require(Future<Optional<String>> complaint) throws ChangeRefusedException {
    Optional<String> why = complaint.toCompletionStage().toCompletableFuture().join();
    if (why.isPresent()) {
      throw new ChangeRefusedException(why.get());
    }
  }
}
