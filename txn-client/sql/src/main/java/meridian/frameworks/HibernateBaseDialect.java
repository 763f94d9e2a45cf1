package meridian.frameworks;

import java.util.Arrays;
import org.hibernate.boot.model.TypeContributions;
import org.hibernate.dialect.DatabaseVersion;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.dialect.PostgreSQLDriverKind;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.descriptor.jdbc.LongVarbinaryJdbcType;
import org.hibernate.type.descriptor.jdbc.LongVarcharJdbcType;
import org.hibernate.type.descriptor.jdbc.VarbinaryJdbcType;
import org.hibernate.type.descriptor.jdbc.spi.JdbcTypeRegistry;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's dialect, without the features that Meridian lacks. It uses only what Hibernate 6.6
/// and 7 have in common.
public sealed class HibernateBaseDialect extends PostgreSQLDialect permits HibernateDialect {
  public HibernateBaseDialect() {
    // The kind PG_JDBC would make Hibernate use the classes of the application's own pgjdbc.
    super(DatabaseVersion.make(15), PostgreSQLDriverKind.OTHER);
  }

  /// Stores `@Lob` attributes as `bytea` and `text`, since there are no large objects.
  @Override
  public void contributeTypes(TypeContributions types, ServiceRegistry services) {
    super.contributeTypes(types, services);
    JdbcTypeRegistry registry = types.getTypeConfiguration().getJdbcTypeRegistry();
    var text = new LongVarcharJdbcType(SqlTypes.LONG32VARCHAR);
    registry.addDescriptor(SqlTypes.BLOB, new LongVarbinaryJdbcType(SqlTypes.LONG32VARBINARY));
    registry.addDescriptor(SqlTypes.CLOB, text);
    registry.addDescriptor(SqlTypes.NCLOB, text);
    // Existing tables hold an `InetAddress` as bytes.
    registry.addDescriptor(SqlTypes.INET, VarbinaryJdbcType.INSTANCE);
  }

  /// Accepts a `varchar` column for a `@Lob`.
  @Override
  public boolean equivalentTypes(int first, int second) {
    return super.equivalentTypes(varying(first), varying(second));
  }

  private static int varying(int type) {
    return type == SqlTypes.LONG32VARCHAR ? SqlTypes.VARCHAR : type;
  }

  /// Existing tables hold an array or a list as a serialized object. `SqlTypes.ARRAY` selects an
  /// SQL array.
  @Override
  public int getPreferredSqlTypeCodeForArray() {
    return SqlTypes.VARBINARY;
  }

  /// Leaves out CREATE CAST. The driver sends strings without a type, so they need none.
  @Override
  public String[] getCreateEnumTypeCommand(String name, String[] values) {
    return Arrays.copyOf(super.getCreateEnumTypeCommand(name, values), 1);
  }

  /// Returns null: tables have no `ctid`, so an UPDATE or DELETE with a join matches rows by their
  /// keys.
  @Override
  public @Nullable String rowId(String name) {
    return null;
  }
}
