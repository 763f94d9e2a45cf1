package meridian.sql.engine.session;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.schema.Oids;

/// The labels that a transaction has added to enums. As in PostgreSQL, it cannot use them.
///
/// @param byType by the oid of their type
record NewLabels(Map<Integer, Set<String>> byType) {
  static final NewLabels NONE = new NewLabels(Map.of());

  boolean contains(int type, String label) {
    return byType.getOrDefault(type, Set.of()).contains(label);
  }

  /// Returns those after a schema change, which adds or renames one label at most.
  NewLabels after(Catalog before, Catalog changed) {
    var all = new HashMap<>(byType);
    for (Definition.EnumType type : changed.all(Definition.EnumType.class)) {
      if (before.definitions().get(type.number()) instanceof Definition.EnumType old
          && !old.labels().equals(type.labels())) {
        int oid = Oids.ofType(type);
        var known = new HashSet<>(old.labels());
        var present = new HashSet<>(type.labels());
        var labels = new HashSet<>(byType.getOrDefault(oid, Set.of()));
        boolean renamesNew = labels.retainAll(present);
        if (renamesNew || present.size() > known.size()) {
          present.removeAll(known);
          labels.addAll(present);
        }
        all.put(oid, labels);
      }
    }
    return new NewLabels(all);
  }
}
