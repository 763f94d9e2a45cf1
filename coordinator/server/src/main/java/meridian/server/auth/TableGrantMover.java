package meridian.server.auth;

import java.util.List;
import meridian.model.Key;
import meridian.rights.Grant;
import meridian.rights.Grants;
import meridian.rights.Role;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.sql.catalog.TableReplacement;

/// Updates the grants of all users and roles when an SQL table gets a new key prefix.
record TableGrantMover(TableReplacement table) {
  /// Moves all grants on the table to its new prefix. Idempotent.
  Users move(Users before) throws Users.BadChange {
    List<Key> old = table.oldPrefixes();
    Users after = before;
    for (Role role : before.roles().values()) {
      List<Grant> held = onRows(role.grants());
      if (!held.isEmpty()) {
        after = after.forbidRole(role.name(), old).allowRole(role.name(), moved(held));
      }
    }
    for (User user : before.byName().values()) {
      List<Grant> held = onRows(user.grants());
      if (!held.isEmpty() && !user.isAdmin()) {
        after = after.forbid(user.name(), old).allow(user.name(), moved(held));
      }
    }
    return after;
  }

  private List<Grant> onRows(Grants grants) {
    Key rows = table.oldPrefixes().getFirst();
    return grants.all().stream().filter(grant -> grant.prefix().equals(rows)).toList();
  }

  private List<Grant> moved(List<Grant> held) {
    return held.stream()
        .flatMap(grant -> table.newPrefixes().stream().map(to -> new Grant(grant.right(), to)))
        .toList();
  }
}
