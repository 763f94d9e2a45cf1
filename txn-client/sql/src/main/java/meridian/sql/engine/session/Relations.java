package meridian.sql.engine.session;

import java.util.List;
import meridian.sql.engine.define.SessionCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.SqlState;

/// Finds the relations that a utility statement names.
final class Relations {
  private Relations() {}

  static Names names(Planning context) {
    return ((SessionCatalog) context.catalog()).bound().names();
  }

  static Names.Entry require(List<String> name, Planning context) {
    return names(context)
        .relation(name)
        .orElseThrow(
            () ->
                SqlState.UNDEFINED_TABLE
                    .error("relation \"%s\" does not exist", String.join(".", name))
                    .unknown(name.getLast()));
  }
}
