package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.SqlSpace;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.GrantTransfers;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Control.Grant;
import meridian.sql.syntax.Token;

/// Maps table privileges to access rights on key prefixes. SQL runs in the client, so only the
/// servers can enforce privileges.
///
/// @param path has the catalog that maps tables to key prefixes. It must be committed, because a
///   rolled-back table's prefix is reused
record Privileges(Database kv, SearchPath path) {
  private Catalog catalog() {
    return path.catalog();
  }

  void change(Grant grant) throws SQLException {
    try {
      GrantTransfers.finish(
          kv, catalog().database()); // first, so that a pending transfer cannot undo a REVOKE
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

  /// Returns an H2 query that lists the effective privileges of a user or role.
  String show(String name) throws SQLException {
    var objects = new LinkedHashMap<Key, String>();
    objects.put(SqlSpace.PREFIXES.getFirst(), "ALL DATABASES");
    kv.read(ReadOptions.STRICT, Databases::all)
        .forEach(
            (database, id) ->
                objects.putIfAbsent(
                    SqlKeyLayout.prefixesOf(id).getFirst(), "ALL OBJECTS IN DATABASE " + database));
    for (Definition.Named one : catalog().all(Definition.Named.class)) {
      if (!(one instanceof Definition.Sequence sequence && sequence.isOfColumn())) {
        prefixes(one).stream().findFirst().ifPresent(prefix -> objects.put(prefix, one.name()));
      }
    }
    Iterator<Access> held =
        send(name, objects.keySet().stream().map(AccessChange::none).toList()).iterator();
    var rows = new ArrayList<String>();
    for (String object : objects.values()) {
      String privilege =
          switch (held.next()) {
            case NONE -> "";
            case READ -> "SELECT";
            case WRITE -> "ALL";
          };
      rows.add("(%s, '%s')".formatted(Token.literal(object), privilege));
    }
    return "SELECT * FROM (VALUES %s) AS grants(name, privilege) WHERE privilege <> ''"
        .formatted(String.join(", ", rows));
  }

  private List<Access> send(String name, List<AccessChange> changes) throws SQLException {
    try {
      return kv.changeAccess(name, changes);
    } catch (MeridianException failed) {
      throw SqlErrorTranslator.ofGrant(failed);
    }
  }

  private List<Key> prefixes(Grant grant) throws SQLException {
    return switch (grant.target()) {
      case Grant.Target.AllDatabases() -> prefixes(DatabaseId.DEFAULT, grant);
      case Grant.Target.CurrentDatabase() -> prefixes(catalog().database(), grant);
      case Grant.Target.WholeDatabase(String name) -> {
        DatabaseId database =
            kv.read(ReadOptions.STRICT, tx -> Databases.find(tx, name))
                .orElseThrow(() -> Databases.unknown(name, ""));
        if (database.isDefault() && !grant.isRevoke()) {
          throw new SQLException(
              "a right on the whole default database would cover all other databases too: name ALL TABLES or ALL DATABASES, or create a database for this user",
              "0A000");
        }
        yield prefixes(database, grant);
      }
      case Grant.Target.AllTables(Optional<String> schema) ->
          tablesIn(schema).flatMap(table -> prefixes(table).stream()).toList();
      case Grant.Target.Named(List<List<String>> names, boolean areSequences) -> {
        var all = new ArrayList<Key>();
        for (String name : names.stream().map(path::relation).toList()) {
          Definition.Named object =
              catalog()
                  .named(name)
                  .orElseThrow(() -> new SQLException("there is no table " + name, "42S02"));
          if (areSequences && !(object instanceof Definition.Sequence)) {
            throw new SQLException(name + " is not a sequence", "42809");
          }
          if (prefixes(object).isEmpty()) {
            throw new SQLException(
                name + " has no privileges of its own: name the tables that it reads", "0A000");
          }
          all.addAll(prefixes(object));
        }
        yield all;
      }
    };
  }

  /// The prefix `sql` also covers ordinary keys, such as `sqlite/`. A REVOKE needs it only if the
  /// grantee has such a right, as release 0.5.0 or `meridian admin` grant it.
  private List<Key> prefixes(DatabaseId database, Grant grant) throws SQLException {
    Key root = SqlKeyLayout.root(database);
    boolean revokesRoot =
        grant.isRevoke()
            && database.isDefault()
            && !grant
                .access()
                .includes(send(grant.grantee(), List.of(AccessChange.none(root))).getFirst());
    return revokesRoot ? List.of(root) : SqlKeyLayout.prefixesOf(database);
  }

  private Stream<TableDefinition> tablesIn(Optional<String> written) throws SQLException {
    Optional<String> schema = written.flatMap(catalog()::schema);
    if (written.isPresent() && schema.isEmpty()) {
      throw new SQLException("there is no schema " + written.get(), "90079");
    }
    return catalog().all(TableDefinition.class).stream()
        .filter(
            table -> schema.map(catalog().qualified(table.name()).schema()::equals).orElse(true));
  }

  /// Returns the key prefixes that a privilege on an object covers, the object's own prefix first.
  /// For a table, the list also includes its identity counters and its import progress records,
  /// because inserting or importing rows writes those keys.
  static List<Key> prefixes(Definition.Named named) {
    return switch (named) {
      case TableDefinition table ->
          SqlKeyLayout.grantPrefixes(table.number(), table.identitySequences());
      case Definition.Sequence sequence -> List.of(SqlKeyLayout.counter(sequence.number()));
      case ViewDefinition view -> List.of();
      case Definition.Unknown unknown -> List.of();
    };
  }

  /// Returns the error message for a user who was denied access to a key.
  ///
  /// @param verb `read` or `write`
  static String refusal(String user, String verb, Key denied, Catalog catalog) {
    Key key = SqlKeyLayout.unplaced(denied);
    boolean reads = verb.equals("read");
    String remedy = ": an administrator can GRANT " + (reads ? "SELECT" : "ALL") + " ON ";
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      boolean isOfColumn = one instanceof Definition.Sequence sequence && sequence.isOfColumn();
      if (!isOfColumn && prefixes(one).stream().anyMatch(key::startsWith)) {
        return "user " + user + " may not " + verb + " " + one.name() + remedy + one.name();
      }
    }
    if (key.startsWith(SqlKeyLayout.coordination(catalog.database()))) {
      return "user "
          + user
          + " may not use advisory locks or notifications: an administrator can GRANT ALL ON any table";
    }
    String ofDefinitions =
        catalog.database().isDefault()
            ? "ALL DATABASES"
            : "ALL OBJECTS IN DATABASE and this database's name";
    if (key.equals(SqlKeyLayout.truncationGuard(catalog.database()))) {
      return "user %s may not truncate a table whose DELETE triggers would not fire: use DELETE, or an administrator can GRANT ALL ON %s"
          .formatted(user, ofDefinitions);
    }
    return reads
            && (key.startsWith(SqlKeyLayout.catalog(catalog.database()))
                || key.startsWith(SqlKeyLayout.databases()))
        ? "user " + user + " may not read any table" + remedy + "a table"
        : "user "
            + user
            + " may not change definitions: an administrator can GRANT ALL ON "
            + ofDefinitions;
  }

  /// Returns the error message for a federation's member that may not write a key.
  static String memberRefusal(String member, Key key, Catalog catalog) {
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      boolean isSequence = key.equals(SqlKeyLayout.counter(one.number()));
      boolean isTable =
          SqlKeyLayout.tableOf(key).equals(Optional.of(one.number()))
              || key.startsWith(SqlKeyLayout.notesOf(one.number()));
      if (isSequence || isTable) {
        return "%s may not write %s: a quorum can add %d to its `%s` in the cluster file"
            .formatted(member, one.name(), one.number(), isTable ? "tables" : "sequences");
      }
    }
    return member
        + " may not change definitions or other shared SQL data: a quorum can give it `write: [sql]` in the cluster file";
  }
}
