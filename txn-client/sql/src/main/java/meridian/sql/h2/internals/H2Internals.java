package meridian.sql.h2.internals;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Set;
import org.h2.engine.Constants;
import org.h2.engine.Mode;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.value.DataType;
import org.h2.value.Value;

/// Checks H2's version and accesses its internals by reflection. An application's build may
/// substitute another release of H2.
public final class H2Internals {
  private static final String REQUIRED = "2.5.252";

  /// The H2 releases that share the internal classes that the driver extends.
  private static final Set<String> COMPATIBLE = Set.of("2.4", "2.5");

  private H2Internals() {}

  public static void check() throws SQLException {
    String found = Constants.VERSION;
    if (!COMPATIBLE.contains(found.substring(0, found.lastIndexOf('.')))) {
      throw new SQLException(
          "the driver needs H2 %s, and the class path has %s: set the version of com.h2database:h2 (in Spring Boot, the property h2.version)"
              .formatted(REQUIRED, found),
          "08001");
    }
  }

  static LinkageError incompatible(ReflectiveOperationException cause) {
    return new LinkageError("H2 " + Constants.VERSION + " is not " + REQUIRED, cause);
  }

  public static SessionLocal session(Connection h2) {
    return (SessionLocal) ((JdbcConnection) h2).getSession();
  }

  /// Returns H2's PostgreSQL mode with additional type names. The mode is copied, because the
  /// application may use H2 too; H2 has no public way to copy one, so this uses reflection.
  public static Mode mode() {
    Mode postgres = Mode.getInstance("PostgreSQL");
    Mode mode;
    try {
      Constructor<Mode> make = Mode.class.getDeclaredConstructor(Mode.ModeEnum.class);
      make.setAccessible(true);
      mode = make.newInstance(postgres.getEnum());
      for (Field field : Mode.class.getFields()) {
        field.set(mode, field.get(postgres));
      }
    } catch (ReflectiveOperationException changed) {
      throw incompatible(changed);
    }
    mode.datetimeTypes = true;
    mode.systemColumns = false; // a hidden column "oid" in every table would shadow a real one
    mode.disallowedTypes = Set.of("NUMBER", "VARCHAR_IGNORECASE");
    mode.typeByNameMap = new HashMap<>(postgres.typeByNameMap);
    mode.typeByNameMap.put("TINYINT", DataType.getDataType(Value.SMALLINT));
    mode.typeByNameMap.put("BLOB", DataType.getDataType(Value.VARBINARY));
    mode.typeByNameMap.put("CLOB", DataType.getDataType(Value.VARCHAR));
    mode.typeByNameMap.put("TIMESTAMPTZ", DataType.getDataType(Value.TIMESTAMP_TZ));
    return mode;
  }
}
