package meridian.sql.engine.session;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.client.Transaction;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.StoredSetting;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.coordination.AdvisoryLocks;
import meridian.sql.coordination.Notification;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Serves the functions that a statement calls, in that statement's transaction.
class Services implements SessionServices {
  private final Planning context;
  private final Environment environment;
  private final DatabaseId database;

  Services(Planning context) {
    this.context = context;
    this.environment = context.environment;
    this.database = environment.options.database();
  }

  @Override
  public boolean lock(List<Long> numbers, boolean isOfSession, boolean waits) {
    Key key = SqlKeyLayout.advisoryLock(database, numbers);
    AdvisoryLocks locks = environment.locks;
    while (!locks.tryLock(key, isOfSession)) {
      if (!waits) {
        return false;
      }
      if (locks.isInScope()) {
        throw new AdvisoryLocks.Busy(key);
      }
      environment.awaitLock(key); // A query that streams cannot start again.
    }
    writer().ifPresent(locks::orderBefore);
    return true;
  }

  @Override
  public boolean unlock(List<Long> numbers) {
    boolean wasHeld = environment.locks.unlock(SqlKeyLayout.advisoryLock(database, numbers));
    if (!wasHeld) {
      environment.warn("you don't own a lock of type ExclusiveLock");
    }
    return wasHeld;
  }

  @Override
  public void unlockAll() {
    environment.locks.unlockAll();
  }

  @Override
  public void notify(String channel, String payload) {
    new Notification(environment.options.processId(), channel, payload)
        .send(requireWriter("NOTIFY"), database);
  }

  @Override
  public String exportSnapshot() {
    return SnapshotIds.format(
        environment
            .block
            .get()
            .map(Block::exportSnapshot)
            .orElseGet(() -> environment.store().afterAllCommits(SqlKeyLayout.keysOf(database))));
  }

  @Override
  public Optional<String> note(String name) {
    Key key = SqlKeyLayout.note(database, name);
    return writer()
        .map(tx -> tx.get(key))
        .orElseGet(() -> environment.kv.get(key))
        .map(Value::toUtf8);
  }

  @Override
  public void setNote(String name, Optional<String> text) {
    Transaction tx = requireWriter("meridian_set_note()");
    Key key = SqlKeyLayout.note(database, name);
    text.ifPresentOrElse(some -> tx.put(key, Value.utf8(some)), () -> tx.delete(key));
  }

  @Override
  public void useCatalog() {
    context.storage().useCatalog(database);
  }

  private Optional<Transaction> writer() {
    return context instanceof Running running && !running.storage().isReadOnly()
        ? Optional.of(running.transaction())
        : Optional.empty();
  }

  private Transaction requireWriter(String command) {
    return writer()
        .orElseThrow(
            () ->
                SqlState.READ_ONLY_SQL_TRANSACTION.error(
                    "cannot execute %s in a read-only transaction", command));
  }

  @Override
  public Map<String, Long> databases() {
    return environment
        .databases()
        .orElseGet(() -> Map.of(context.database(), database))
        .entrySet()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().number()));
  }

  @Override
  public boolean hasOnDatabase(String user, Optional<String> name, Right right) {
    Catalog catalog =
        name.filter(one -> !one.equals(context.database()))
            .map(one -> SqlError.unchecked(() -> Databases.open(environment.kv, one)))
            .map(DatabaseId::emptyCatalog)
            .orElseGet(context.catalog()::stored);
    boolean isConnected = user.equals(context.user()) && catalog.database().equals(database);
    return right == Right.DEFINE
        ? rights(user, catalog).mayDefine()
        : isConnected || rights(user, catalog).mayReadDefinitions();
  }

  @Override
  public boolean hasOnRelation(String user, int oid, Right right) {
    Catalog catalog = context.catalog().stored();
    Optional<Definition> object = Oids.owner(catalog, oid);
    if (object.isEmpty()) {
      return right == Right.READ; // It is a system table.
    }
    if (Temporary.has(object.get().number())) {
      return user.equals(context.user());
    }
    UserRights rights = rights(user, catalog);
    return switch (right) {
      case READ, CONNECT -> rights.mayRead(object.get());
      case WRITE -> rights.mayWrite(object.get());
      case DEFINE -> rights.mayDefine();
    };
  }

  @Override
  public Optional<List<String>> columns(int oid) {
    return Oids.owner(context.catalog().stored(), oid)
        .filter(one -> one instanceof TableDefinition && Oids.of(one) == oid)
        .map(
            one -> ((TableDefinition) one).columns().stream().map(ColumnDefinition::name).toList());
  }

  @Override
  public Optional<Long> size(int oid, Stored part) {
    return Oids.owner(context.catalog().stored(), oid)
        .filter(one -> !Temporary.has(one.number()))
        .flatMap(
            one ->
                one instanceof TableDefinition table
                    ? ifPermitted(() -> size(table, oid - Oids.of(table), part))
                    : Optional.of(0L));
  }

  /// @param offset 0 for the table, and otherwise the position of an index, from 1
  private long size(TableDefinition table, int offset, Stored part) {
    Stream<Integer> others =
        table.indexes().stream()
            .map(IndexDefinition::number)
            .filter(number -> number != IndexDefinition.ROWS);
    Stream<Integer> numbers;
    if (offset > 0) {
      numbers =
          others.filter(
              number ->
                  part != Stored.INDEXES
                      && offset == 1 + table.indexes().indexOf(table.index(number).orElseThrow()));
    } else {
      numbers =
          switch (part) {
            case RELATION -> Stream.of(IndexDefinition.ROWS);
            case INDEXES -> others;
            case BOTH -> Stream.concat(Stream.of(IndexDefinition.ROWS), others);
          };
    }
    return numbers
        .flatMap(number -> table.keys().entries(number).stream())
        .mapToLong(environment.kv::estimateSize)
        .sum();
  }

  @Override
  public Map<Integer, Long> countedRows() {
    Catalog catalog = context.catalog().stored();
    List<TableDefinition> tables =
        catalog.all(TableDefinition.class).stream()
            .filter(table -> !table.isPartitioned())
            .toList();
    return ifPermitted(() -> countedRows(tables))
        .orElseGet(
            () ->
                countedRows(
                    tables.stream().filter(rights(context.user(), catalog)::mayRead).toList()));
  }

  private Map<Integer, Long> countedRows(List<TableDefinition> tables) {
    Map<Long, Long> rows =
        environment.statistics.countedRows(tables.stream().map(TableDefinition::keys).toList());
    return tables.stream()
        .filter(table -> rows.containsKey(table.number()))
        .collect(Collectors.toMap(Oids::of, table -> rows.get(table.number())));
  }

  private static <T> Optional<T> ifPermitted(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  @Override
  public void requireRole(String name) {
    Roles.require(environment, name);
  }

  private UserRights rights(String user, Catalog catalog) {
    return environment.rights.compute(
        user,
        (_, known) ->
            known != null && known.isOf(catalog)
                ? known
                : new UserRights(environment.kv, catalog, user));
  }

  @Override
  public List<DefaultSetting> defaultSettings() {
    return writer()
        .map(StoredSetting::all)
        .orElseGet(() -> new DefaultSettings(environment).read(StoredSetting::all))
        .stream()
        .map(
            one ->
                new DefaultSetting(
                    one.database().map(DatabaseId::number),
                    one.role(),
                    one.name() + "=" + one.value()))
        .toList();
  }
}
