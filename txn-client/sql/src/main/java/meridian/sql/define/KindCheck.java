package meridian.sql.define;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SchemaAction.ObjectKind;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Refuses a statement that names an object of another kind than it says. To H2, a materialized
/// view is a table, and so is a view in several statements.
record KindCheck(SearchPath path, Profile profile) {
  void check(SchemaAction.Expect expected) {
    if (!expected.isStrict() && profile == Profile.JDBC) {
      return;
    }
    List<ObjectKind> found =
        expected.kind() == ObjectKind.DOMAIN
            ? path.userType(expected.name()).map(KindCheck::kindOf).stream().toList()
            : relations(path.relation(expected.name()));
    if (!found.isEmpty() && !found.contains(expected.kind())) {
      throw new SqlError(
          "42809",
          "%s is not %s, but %s"
              .formatted(
                  Token.quoted(expected.name().getLast()),
                  described(expected.kind()),
                  described(found.getFirst())));
    }
  }

  /// H2 lets a table, a sequence and an index share a name.
  private List<ObjectKind> relations(String name) {
    return Stream.concat(
            path.catalog().all(Definition.Named.class).stream()
                .filter(one -> one.name().equalsIgnoreCase(name))
                .map(KindCheck::kindOf),
            path.catalog().tableWithIndex(name).map(any -> ObjectKind.INDEX).stream())
        .toList();
  }

  private static ObjectKind kindOf(Definition definition) {
    return switch (definition) {
      case TableDefinition table when table.isMaterializedView() -> ObjectKind.MATERIALIZED_VIEW;
      case ViewDefinition view -> ObjectKind.VIEW;
      case Definition.Sequence sequence -> ObjectKind.SEQUENCE;
      case Definition.Domain domain -> ObjectKind.DOMAIN;
      case Definition.EnumType type -> ObjectKind.TYPE;
      default -> ObjectKind.TABLE;
    };
  }

  private static String described(ObjectKind kind) {
    return switch (kind) {
      case INDEX -> "an index";
      case TYPE -> "an enum";
      default -> "a " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    };
  }
}
