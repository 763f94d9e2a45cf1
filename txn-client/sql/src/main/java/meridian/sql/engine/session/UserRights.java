package meridian.sql.engine.session;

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
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;

/// What a user may do with the objects of a catalog, as the servers report it.
final class UserRights {
  private final Catalog catalog;
  private final Map<Key, Access> held = new HashMap<>();

  /// Only administrators may ask about other users.
  UserRights(Database kv, Catalog catalog, String user) {
    this.catalog = catalog;
    var prefixes = new ArrayList<>(SqlKeyLayout.prefixesOf(catalog.database()));
    prefixes.add(SqlKeyLayout.catalog(catalog.database()));
    catalog.all(Definition.Named.class).forEach(one -> prefixes.addAll(Grants.prefixes(one)));
    try {
      Iterator<Access> answers =
          kv.changeAccess(user, prefixes.stream().map(AccessChange::none).toList()).iterator();
      prefixes.forEach(prefix -> held.put(prefix, answers.next()));
    } catch (MeridianException failed) {
      if (failed.detail() != RefusalDetail.Plain.NO_USERS) {
        throw failed;
      }
      prefixes.forEach(prefix -> held.put(prefix, Access.WRITE));
    }
  }

  @SuppressWarnings("ReferenceEquality")
  boolean isOf(Catalog other) {
    return catalog == other;
  }

  boolean mayDefine() {
    return SqlKeyLayout.prefixesOf(catalog.database()).stream()
        .allMatch(prefix -> held.get(prefix) == Access.WRITE);
  }

  boolean mayReadDefinitions() {
    return held.get(SqlKeyLayout.catalog(catalog.database())) != Access.NONE;
  }

  boolean mayRead(Definition object) {
    if (object instanceof ViewDefinition view) {
      return view.tables().stream()
          .map(catalog.definitions()::get)
          .filter(one -> one instanceof TableDefinition || one instanceof ViewDefinition)
          .allMatch(this::mayRead);
    }
    return access(object) != Access.NONE;
  }

  boolean mayWrite(Definition object) {
    return access(object) == Access.WRITE;
  }

  private Access access(Definition object) {
    return object instanceof Definition.Named named
        ? Grants.prefixes(named).stream().findFirst().map(held::get).orElse(Access.NONE)
        : Access.NONE;
  }
}
