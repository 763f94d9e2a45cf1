package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The type `record`, or the row type of a table.
///
/// Records compare field by field. Unlike in a comparison of two row constructors, a NULL field
/// equals NULL and is above every value.
public final class RecordType extends Type<RecordValue> {
  private static final Identity ANONYMOUS =
      new Identity(2249, 2287, "record", "record", Category.PSEUDO, false);

  public static final RecordType RECORD = new RecordType(ANONYMOUS, Optional.empty(), List.of());

  private final Optional<List<Field>> fields;

  /// For the rows of a partition, the oids of the row types of the tables above it.
  private final List<Integer> ancestors;

  private RecordType(Identity identity, Optional<List<Field>> fields, List<Integer> ancestors) {
    super(identity);
    this.ancestors = ancestors;
    this.fields = fields;
  }

  /// Returns the type `record` for an expression whose fields are known. It equals [#RECORD].
  public static RecordType of(List<Field> fields) {
    return new RecordType(ANONYMOUS, Optional.of(List.copyOf(fields)), List.of());
  }

  public static RecordType named(int oid, int arrayOid, String name, List<Field> fields) {
    return named(oid, arrayOid, name, fields, List.of());
  }

  public static RecordType named(
      int oid, int arrayOid, String name, List<Field> fields, List<Integer> ancestors) {
    return new RecordType(
        new Identity(oid, arrayOid, name, name, Category.COMPOSITE, false),
        Optional.of(List.copyOf(fields)),
        ancestors);
  }

  public boolean descendsFrom(Type<?> other) {
    return ancestors.contains(other.oid());
  }

  /// Returns the type of a value that has passed through a subquery, a choice or a function, after
  /// which PostgreSQL no longer knows the fields of a `record`.
  public static Type<?> withoutAnonymousFields(Type<?> type) {
    return type.equals(RECORD) ? RECORD : type;
  }

  /// The fields, if they are known before a value is.
  public Optional<List<Field>> fields() {
    return fields;
  }

  private List<Field> fieldsForInput() {
    if (equals(RECORD)) {
      throw SqlError.unsupported("input of anonymous composite types", "use ROW(...)");
    }
    return fields.orElseThrow();
  }

  @Override
  public RecordValue parse(String text, Context context) {
    List<Field> expected = fieldsForInput();
    String row = Ascii.strip(text);
    if (!row.startsWith("(")) {
      throw malformed(text);
    }
    var values = new ArrayList<@Nullable Object>();
    int position = 1;
    for (Field field : expected) {
      if (!values.isEmpty() && row.charAt(position++) != ',') {
        throw malformed(text);
      }
      var item = new StringBuilder();
      int end = readField(row, position, item);
      values.add(
          Members.parse(
              end == position ? null : item.toString(), field.type(), field.modifier(), context));
      position = end;
    }
    if (!row.substring(position).equals(")")) {
      throw malformed(text);
    }
    return new RecordValue(expected, values);
  }

  /// Appends the field at `start` to `item`, and returns the position of the delimiter after it.
  private static int readField(String row, int start, StringBuilder item) {
    boolean isQuoted = false;
    for (int i = start; i < row.length(); i++) {
      char c = row.charAt(i);
      if (!isQuoted && (c == ',' || c == ')')) {
        return i;
      } else if (i + 1 < row.length() && (c == '\\' || (isQuoted && row.startsWith("\"\"", i)))) {
        item.append(row.charAt(++i));
      } else if (c == '"') {
        isQuoted = !isQuoted;
      } else {
        item.append(c);
      }
    }
    throw malformed(row);
  }

  private static SqlError malformed(String text) {
    return SqlState.INVALID_TEXT_REPRESENTATION.error("malformed record literal: \"%s\"", text);
  }

  @Override
  public String format(RecordValue value, Context context) {
    var out = new StringJoiner(",", "(", ")");
    for (int i = 0; i < value.size(); i++) {
      Object field = value.values().get(i);
      out.add(field == null ? "" : quoted(value.type(i).format(field, context)));
      TextType.checkLength(out.length());
    }
    return out.toString();
  }

  private static String quoted(String item) {
    return item.isEmpty()
            || item.chars().anyMatch(c -> Ascii.isSpace(c) || "(),\"\\".indexOf(c) >= 0)
        ? '"' + item.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
        : item;
  }

  @Override
  protected RecordValue receive(ByteBuffer in, Context context) {
    List<Field> expected = fieldsForInput();
    if (in.getInt() != expected.size()) {
      throw SqlState.DATATYPE_MISMATCH.error("wrong number of columns for type %s", this);
    }
    var values = new ArrayList<@Nullable Object>();
    for (Field field : expected) {
      Type<Object> type = field.type().erased();
      if (in.getInt() != type.oid()) {
        throw SqlState.DATATYPE_MISMATCH.error("binary data for %s is not %s", field.name(), type);
      }
      Object value = Members.receive(in, type, context);
      values.add(
          value == null || field.modifier() == NO_MODIFIER
              ? value
              : type.fit(value, field.modifier(), false));
    }
    return new RecordValue(expected, values);
  }

  @Override
  public byte[] toBinary(RecordValue value, Context context) {
    var out = new Members.Binary();
    out.putInt(value.size());
    for (int i = 0; i < value.size(); i++) {
      out.putInt(value.type(i).oid());
      out.put(value.type(i), value.values().get(i), context);
    }
    return out.toByteArray();
  }

  @Override
  public int compare(RecordValue left, RecordValue right) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      Type<Object> type = left.type(i);
      if (!type.equals(right.type(i))) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "cannot compare dissimilar column types %s and %s at record column %d",
            type, right.type(i), i + 1);
      }
      Members.checkComparable(type);
      int order = Members.compare(type, left.values().get(i), right.values().get(i));
      if (order != 0) {
        return order;
      }
    }
    if (left.size() != right.size()) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "cannot compare record types with different numbers of columns");
    }
    return 0;
  }

  @Override
  public int hash(RecordValue value) {
    int hash = 1;
    for (int i = 0; i < value.size(); i++) {
      Object field = value.values().get(i);
      hash = 31 * hash + (field == null ? 0 : value.type(i).hash(field));
    }
    return hash;
  }

  @Override
  public void store(TupleWriter out, RecordValue value, int modifier) {
    write(out, value, false);
  }

  @Override
  public void storeKey(TupleWriter out, RecordValue value, int modifier) {
    write(out, value, true);
  }

  private void write(TupleWriter out, RecordValue value, boolean isKey) {
    var tuple = new TupleWriter(out::allowsNewForms);
    List<Field> own = fields.orElseThrow();
    for (int i = 0; i < own.size(); i++) {
      Object item = value.values().get(i);
      Type<Object> type = own.get(i).type().erased();
      if (item == null) {
        tuple.nullValue();
      } else if (isKey) {
        Members.checkComparable(type);
        type.storeKey(tuple, item, NO_MODIFIER);
      } else {
        type.store(tuple, item, own.get(i).modifier());
      }
    }
    out.bytes(tuple.toBytes());
  }

  @Override
  public RecordValue load(TupleReader in, int modifier) {
    var tuple = new TupleReader(in.bytes());
    var values = new ArrayList<@Nullable Object>();
    for (Field field : fields.orElseThrow()) {
      values.add(tuple.skipIfNull() ? null : field.type().load(tuple, field.modifier()));
    }
    return new RecordValue(fields.orElseThrow(), values);
  }

  /// A NULL field sorts first in a key, but last in [#compare].
  @Override
  public boolean hasOrderedKeys() {
    return false;
  }
}
