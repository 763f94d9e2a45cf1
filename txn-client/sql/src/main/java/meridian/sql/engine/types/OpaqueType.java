package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import meridian.sql.syntax.SqlError;

/// The types whose values only the system catalogs supply. A value is its text form.
public final class OpaqueType extends Type<String> {
  /// A stored expression. Its text is SQL, whereas PostgreSQL's is a dump of its internal tree.
  public static final OpaqueType NODE_TREE =
      new OpaqueType(194, 0, "pg_node_tree", Category.INTERNAL);

  public static final OpaqueType ACL_ITEM = new OpaqueType(1033, 1034, "aclitem", Category.USER);
  public static final OpaqueType XID = new OpaqueType(28, 1011, "xid", Category.USER);

  private OpaqueType(int oid, int arrayOid, String name, Category category) {
    super(new Identity(oid, arrayOid, name, name, category, false));
  }

  @Override
  public String parse(String text, Context context) {
    throw refusal();
  }

  @Override
  public String format(String value, Context context) {
    return value;
  }

  @Override
  protected String receive(ByteBuffer in, Context context) {
    throw refusal();
  }

  @Override
  public byte[] toBinary(String value, Context context) {
    throw refusal();
  }

  @Override
  public int compare(String left, String right) {
    return left.compareTo(right);
  }

  private SqlError refusal() {
    return SqlError.unsupported("input or binary output of the type " + this, "cast it to text");
  }
}
