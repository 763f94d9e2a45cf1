package meridian.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.Access;
import meridian.model.AccessChange;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.ViewDefinition;

/// What a user may do with the objects of a catalog, as the servers report it.
public final class UserRights {
  private final Catalog catalog;
  private final Map<Key, Access> held = new HashMap<>();

  private UserRights(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Only administrators may ask about other users.
  public static UserRights read(Database kv, Catalog catalog, String user) throws SQLException {
    var prefixes = new ArrayList<>(SqlKeyLayout.prefixesOf(catalog.database()));
    prefixes.add(SqlKeyLayout.catalog(catalog.database()));
    catalog.all(Definition.Named.class).forEach(one -> prefixes.addAll(Privileges.prefixes(one)));
    var rights = new UserRights(catalog);
    try {
      Iterator<Access> answers =
          kv.changeAccess(user, prefixes.stream().map(AccessChange::none).toList()).iterator();
      prefixes.forEach(prefix -> rights.held.put(prefix, answers.next()));
    } catch (MeridianException failed) {
      if (failed.detail() != RefusalDetail.Plain.NO_USERS) {
        throw SqlErrorTranslator.ofGrant(failed);
      }
      prefixes.forEach(prefix -> rights.held.put(prefix, Access.WRITE));
    }
    return rights;
  }

  public boolean mayDefine() {
    return SqlKeyLayout.prefixesOf(catalog.database()).stream()
        .allMatch(prefix -> held.get(prefix) == Access.WRITE);
  }

  public boolean mayReadDefinitions() {
    return held.get(SqlKeyLayout.catalog(catalog.database())) != Access.NONE;
  }

  public boolean mayRead(Definition object) {
    if (object instanceof ViewDefinition view) {
      // H2 lists the tables behind nested views too.
      return view.tables().stream()
          .flatMap(number -> catalog.table(number).stream())
          .allMatch(this::mayRead);
    }
    return access(object) != Access.NONE;
  }

  public boolean mayWrite(Definition object) {
    return access(object) == Access.WRITE;
  }

  private Access access(Definition object) {
    return object instanceof Definition.Named named
        ? Privileges.prefixes(named).stream().findFirst().map(held::get).orElse(Access.NONE)
        : Access.NONE;
  }
}
