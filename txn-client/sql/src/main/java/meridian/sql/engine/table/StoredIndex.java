package meridian.sql.engine.table;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableKeys;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The keys of an index, or of the rows themselves.
///
/// @param positions its columns; empty for a computed index, and for numbered rows
/// @param prefix that of its keys in the table's primary tablespace
record StoredIndex(IndexDefinition definition, List<Integer> positions, Key prefix) {
  static StoredIndex of(TableDescription table, IndexDefinition index) {
    TableKeys keys = table.definition().keys();
    return new StoredIndex(
        index,
        index.computed().isPresent() ? List.of() : table.positions(index.places()),
        keys.primary(SqlKeyLayout.index(keys.table(), index.number())));
  }

  int number() {
    return definition.number();
  }

  boolean isRows() {
    return number() == IndexDefinition.ROWS;
  }

  /// Whether its entries are those of a [GinIndex].
  boolean isInverted() {
    return definition.computed().isPresent() && definition.computed().get().isInverted();
  }

  boolean isUnique() {
    return definition.kind() != IndexDefinition.Kind.PLAIN;
  }

  /// Whether no other row may have these keys, so that their entry does not end with the row's.
  boolean isUniqueFor(@Nullable Object[] keys) {
    return switch (definition.kind()) {
      case PLAIN -> false;
      case UNIQUE_WITH_NULL -> true;
      case PRIMARY, UNIQUE -> Arrays.stream(keys).noneMatch(Objects::isNull);
      case UNIQUE_BUT_ALL_NULL -> Arrays.stream(keys).anyMatch(Objects::nonNull);
    };
  }

  static TupleWriter append(TupleWriter out, List<Field> fields, @Nullable Object[] keys) {
    for (int i = 0; i < keys.length; i++) {
      Object key = keys[i];
      if (key != null) {
        fields.get(i).type().erased().storeKey(out, key, fields.get(i).modifier());
      } else {
        out.nullValue();
      }
    }
    return out;
  }

  /// Returns the keys of the entries in a range, and perhaps those next to its ends.
  KeyRange keys(Table.Range range, List<Field> fields) {
    var out = new TupleWriter().raw(prefix.unsafeBytes());
    int length = range.prefix().size();
    for (int i = 0; i < length; i++) {
      Optional<Element> element = Element.of(range.prefix().get(i), fields.get(i));
      if (element.filter(Element::isExact).isEmpty()) {
        return KeyRange.NONE;
      }
      out.raw(element.get().bytes());
    }
    byte[] common = out.toBytes();
    if (common.length > Limits.KEY_BYTES_MAX) {
      return KeyRange.NONE;
    }
    if (isUnique()
        && length > 0
        && length == fields.size()
        && !Loops.any(range.prefix(), Objects::isNull)) {
      return KeyRange.point(Key.wrap(common));
    }
    KeyRange all = SqlKeyLayout.under(common);
    if (range.low().isEmpty() && range.high().isEmpty()) {
      return all;
    }
    Key afterNull = Key.wrap(new TupleWriter().raw(common).nullValue().beyond().toBytes());
    Key start =
        range.low().flatMap(low -> end(common, low, fields.get(length), false)).orElse(afterNull);
    Optional<Key> end = range.high().flatMap(high -> end(common, high, fields.get(length), true));
    return end.filter(key -> key.compareTo(start) <= 0).isPresent()
        ? KeyRange.NONE
        : new KeyRange(start, end.or(all::end));
  }

  /// A bound that no key can hold is left out, and a rounded one includes its value.
  private static Optional<Key> end(byte[] common, Table.Bound bound, Field field, boolean isHigh) {
    return Element.of(bound.value(), field)
        .filter(element -> common.length + element.bytes().length < Limits.KEY_BYTES_MAX)
        .map(
            element -> {
              TupleWriter out = new TupleWriter().raw(common).raw(element.bytes());
              boolean isInclusive = bound.isInclusive() || !element.isExact();
              return Key.wrap((isInclusive == isHigh ? out.beyond() : out).toBytes());
            });
  }

  /// The part of a key for the value of a column that is nearest to a searched one.
  private record Element(byte[] bytes, boolean isExact) {
    static Optional<Element> of(@Nullable Object value, Field field) {
      if (value == null) {
        return Optional.of(new Element(new TupleWriter().nullValue().toBytes(), true));
      }
      Type<Object> type = field.type().base().erased();
      int modifier =
          field.type() instanceof DomainType<?> domain ? domain.baseModifier() : field.modifier();
      try {
        // Only the key of a number depends on its column's modifier.
        Object nearest =
            type.category() == Category.NUMERIC && modifier != NO_MODIFIER
                ? type.fit(value, modifier, true)
                : value;
        var out = new TupleWriter();
        type.storeKey(out, nearest, modifier);
        return Optional.of(new Element(out.toBytes(), type.equal(nearest, value)));
      } catch (SqlError cannotBeStored) {
        return Optional.empty();
      }
    }
  }
}
