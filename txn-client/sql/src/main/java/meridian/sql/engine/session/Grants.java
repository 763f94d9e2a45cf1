package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.model.SqlSpace;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control.Grant;
import meridian.sql.syntax.SqlError;

/// Maps table privileges to access rights on key prefixes. SQL runs in the client, so only the
/// servers can enforce privileges.
///
/// @param context has the catalog that maps tables to key prefixes. It must be committed, because a
///   rolled-back table's prefix is reused
record Grants(Database kv, Planning context) {
  static Grants outsideTransaction(Utilities.Host host) {
    if (host.isInTransaction()) {
      throw SqlState.ACTIVE_SQL_TRANSACTION.error(
          "privileges cannot be changed within a transaction: COMMIT or ROLLBACK first");
    }
    return new Grants(host.database(), host.environment().current());
  }

  private Catalog catalog() {
    return context.catalog().stored();
  }

  StatementResult change(Grant grant) {
    String command = grant.isRevoke() ? "REVOKE" : "GRANT";
    context.environment.requireWritable(command);
    try {
      apply(grant);
    } catch (SqlError failed) {
      boolean isUnknownGrantee =
          failed.getCause() instanceof MeridianException refused
              && (refused.errorReason() == ErrorReason.NOT_FOUND
                  || refused.detail() == RefusalDetail.Plain.NO_USERS);
      if (!grant.isForPublic() || !isUnknownGrantee) {
        throw failed;
      }
      context.environment.warn(
          "no privileges were changed: PUBLIC holds none, so name a user or a role");
    }
    return StatementResult.of(command);
  }

  private void apply(Grant grant) {
    try {
      // This comes first, so that a pending transfer cannot undo a REVOKE.
      GrantTransfers.finish(kv, catalog().database());
    } catch (MeridianException failed) {

      // Continue if the user lacks permission to finish the pending transfers. The servers
      // authorize the GRANT or REVOKE itself separately.
      if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
        throw failed;
      }
    }
    var changes = new ArrayList<AccessChange>();
    for (Key prefix : prefixes(grant)) {
      changes.add(
          grant.isRevoke()
              ? AccessChange.atMost(prefix, grant.access())
              : AccessChange.atLeast(prefix, grant.access()));
    }
    if (!grant.isRevoke()) {
      // The list of databases lets the user connect. A whole database needs nothing else.
      boolean isOfDatabase =
          grant.target() instanceof Grant.Target.WholeDatabase
              || grant.target() instanceof Grant.Target.AllDatabases;
      if (isOfDatabase || !catalog().database().isDefault()) {
        changes.add(AccessChange.atLeast(SqlKeyLayout.databases(), Access.READ));
      }
      if (!isOfDatabase) {
        changes.add(AccessChange.atLeast(SqlKeyLayout.catalog(catalog().database()), Access.READ));
        changes.add(
            AccessChange.atLeast(SqlKeyLayout.coordination(catalog().database()), grant.access()));
      }
    }
    send(grant.grantee(), changes);
  }

  /// Lists the effective privileges of a user or role.
  List<List<String>> show(String name) {
    var objects = new LinkedHashMap<Key, String>();
    objects.put(SqlSpace.PREFIXES.getFirst(), "ALL DATABASES");
    kv.read(ReadOptions.STRICT, Databases::all)
        .forEach(
            (database, id) ->
                objects.putIfAbsent(
                    SqlKeyLayout.prefixesOf(id).getFirst(), "ALL OBJECTS IN DATABASE " + database));
    for (Definition.Named one : grantable(catalog())) {
      prefixes(one).stream().findFirst().ifPresent(prefix -> objects.put(prefix, one.name()));
    }
    Iterator<Access> held =
        send(name, objects.keySet().stream().map(AccessChange::none).toList()).iterator();
    var rows = new ArrayList<List<String>>();
    for (String object : objects.values()) {
      Access access = held.next();
      if (access != Access.NONE) {
        rows.add(List.of(object, access == Access.READ ? "SELECT" : "ALL"));
      }
    }
    return rows;
  }

  private List<Access> send(String name, List<AccessChange> changes) {
    try {
      return kv.changeAccess(name, changes);
    } catch (MeridianException failed) {
      if (failed.errorReason() != ErrorReason.INVALID_ARGUMENT
          && failed.errorReason() != ErrorReason.NOT_FOUND) {
        throw failed;
      }
      var invalid = new SqlError("0LP01", String.valueOf(failed.getMessage()));
      invalid.initCause(failed);
      throw invalid;
    }
  }

  private List<Key> prefixes(Grant grant) {
    return switch (grant.target()) {
      case Grant.Target.AllDatabases() -> prefixes(DatabaseId.DEFAULT, grant);
      case Grant.Target.CurrentDatabase() -> prefixes(catalog().database(), grant);
      case Grant.Target.WholeDatabase(String name) -> {
        DatabaseId database =
            kv.read(ReadOptions.STRICT, tx -> Databases.find(tx, name))
                .orElseThrow(() -> DatabaseCommands.unknown(name));
        if (database.isDefault() && !grant.isRevoke()) {
          throw new SqlError(
              "0A000",
              "a right on the whole default database would cover all other databases too: name ALL TABLES or ALL DATABASES, or create a database for this user");
        }
        yield prefixes(database, grant);
      }
      case Grant.Target.AllTables(Optional<String> schema) ->
          tablesIn(schema).flatMap(table -> prefixes(table).stream()).toList();
      case Grant.Target.Named(List<List<String>> names, boolean areSequences) ->
          names.stream()
              .flatMap(name -> prefixes(name, areSequences, grant.isRevoke()).stream())
              .toList();
    };
  }

  private List<Key> prefixes(List<String> name, boolean isSequence, boolean isRevoke) {
    Names.Entry found = Relations.require(name, context);
    if (found.index().isPresent()
        || (isSequence && !(found.definition() instanceof Definition.Sequence))) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not a %s", name.getLast(), isSequence ? "sequence" : "table");
    }
    if (Temporary.has(found.name())) {
      throw SqlError.unsupported(
          "a privilege on a temporary object", "only its session can use it");
    }
    // The servers see only keys, and the rows of a partitioned table have the keys of its
    // partitions.
    if (!isRevoke && found.definition() instanceof TableDefinition table && table.isPartitioned()) {
      throw SqlError.unsupported(
          "a privilege on the partitioned table " + name.getLast(),
          "grant it on ALL TABLES IN SCHEMA, or on ALL OBJECTS IN DATABASE, which covers later partitions too");
    }
    List<Key> prefixes =
        found.definition() instanceof TableDefinition table
            ? new PartitionTree(catalog())
                .family(table).stream().flatMap(one -> prefixes(one).stream()).toList()
            : prefixes(found.definition());
    if (prefixes.isEmpty()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "%s has no privileges of its own: name the tables that it reads", name.getLast());
    }
    return prefixes;
  }

  /// The prefix `sql` also covers ordinary keys, such as `sqlite/`. A REVOKE needs it only if the
  /// grantee has such a right, as release 0.5.0 or `meridian admin` grant it.
  private List<Key> prefixes(DatabaseId database, Grant grant) {
    Key root = SqlKeyLayout.root(database);
    boolean revokesRoot =
        grant.isRevoke()
            && database.isDefault()
            && !grant
                .access()
                .includes(send(grant.grantee(), List.of(AccessChange.none(root))).getFirst());
    return revokesRoot ? List.of(root) : SqlKeyLayout.prefixesOf(database);
  }

  private Stream<TableDefinition> tablesIn(Optional<String> schema) {
    Names names = Relations.names(context);
    if (schema.isPresent() && !names.hasSchema(schema.get())) {
      throw SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", schema.get());
    }
    return catalog().all(TableDefinition.class).stream()
        .filter(table -> schema.map(names.of(table).schema()::equals).orElse(true));
  }

  /// Returns the relations, except the sequences that a privilege on their table covers.
  static List<Definition.Named> grantable(Catalog catalog) {
    Set<Long> ofColumns =
        catalog.all(TableDefinition.class).stream()
            .flatMap(table -> table.columnSequences().stream())
            .collect(Collectors.toSet());
    return catalog.all(Definition.Named.class).stream()
        .filter(one -> !ofColumns.contains(one.number()))
        .toList();
  }

  /// Returns the key prefixes that a privilege on an object covers, the object's own prefix first.
  /// For a table, the list also includes its identity counters and its import progress records,
  /// because inserting or importing rows writes those keys.
  static List<Key> prefixes(Definition.Named named) {
    return switch (named) {
      case Definition.Named _ when Temporary.has(named.number()) -> List.of();
      case TableDefinition table ->
          SqlKeyLayout.grantPrefixes(table.number(), table.columnSequences());
      case Definition.Sequence sequence -> List.of(SqlKeyLayout.counter(sequence.number()));
      case ViewDefinition _ -> List.of();
      case Definition.Unknown _ -> List.of();
    };
  }
}
