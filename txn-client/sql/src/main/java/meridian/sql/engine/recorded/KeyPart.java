package meridian.sql.engine.recorded;

import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.UuidType.UUID;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// A column in the keys of a table or an index, with the notation of its values for people. That is
/// the type's text form. If the key does not determine that, it is `0x` and the encoded bytes.
public record KeyPart(String name, Type<Object> type, int modifier) {
  private static final Set<Category> UNQUOTED =
      EnumSet.of(Category.BOOLEAN, Category.NUMERIC, Category.DATETIME);

  /// Returns the parts of an index's keys, or else of the rows' keys. The last is the row's number.
  public static List<KeyPart> all(TableDefinition table, Optional<IndexDefinition> index) {
    Stream<KeyPart> columns =
        Stream.concat(index.stream(), table.index(IndexDefinition.ROWS).stream())
            .flatMap(one -> one.places().stream())
            .map(place -> of(table.columnAt(place)));
    return Stream.concat(columns, Stream.of(new KeyPart("row", INT8.erased(), Type.NO_MODIFIER)))
        .toList();
  }

  private static KeyPart of(ColumnDefinition column) {
    Field field = ColumnTypes.of(column.type(), column.declared().type());
    return new KeyPart(column.name(), field.type().erased(), field.modifier());
  }

  /// Reads a value from a key.
  ///
  /// @throws IllegalArgumentException if the key does not have all of it
  String read(TupleReader key) {
    if (key.skipIfNull()) {
      return "NULL";
    }
    byte[] element = key.element();
    return text(element).orElseGet(() -> "0x" + HexFormat.of().formatHex(element));
  }

  /// Returns the text form, if that leads back to the same bytes.
  private Optional<String> text(byte[] element) {
    try {
      String text =
          type.format(type.loadKey(new TupleReader(element), modifier), NeutralContext.INSTANCE);
      String shown =
          UNQUOTED.contains(type.category()) || type.equals(UUID) ? text : Token.literal(text);
      return Optional.of(shown).filter(_ -> Arrays.equals(encode(shown), element));
    } catch (RuntimeException _) {
      return Optional.empty(); // The bytes may be anything.
    }
  }

  /// Returns the bytes of a value in a key.
  ///
  /// @throws IllegalArgumentException if the text is no value of this part
  public byte[] encode(String shown) {
    var out = new TupleWriter();
    if (shown.equals("NULL")) {
      return out.nullValue().toBytes();
    }
    if (shown.startsWith("0x")) {
      return HexFormat.of().parseHex(shown.substring(2));
    }
    boolean isQuoted = shown.length() > 1 && shown.startsWith("'") && shown.endsWith("'");
    String text = isQuoted ? shown.substring(1, shown.length() - 1).replace("''", "'") : shown;
    try {
      Object value = type.parse(text, NeutralContext.INSTANCE);
      Object stored = type.parse(text, modifier, NeutralContext.INSTANCE);
      if (!type.equal(value, stored)) {
        throw new IllegalArgumentException(shown + " has too many digits");
      }
      type.storeKey(out, stored, modifier);
      return out.toBytes();
    } catch (SqlError invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    }
  }
}
