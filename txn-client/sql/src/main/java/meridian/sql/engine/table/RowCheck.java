package meridian.sql.engine.table;

import static meridian.sql.catalog.SchemaChangeGuards.isGuard;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.table.TableCheck.Expected;
import meridian.sql.engine.table.TableCheck.Problem;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.NetworkType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.txn.Entry;
import org.jspecify.annotations.Nullable;

/// The part of a [TableCheck] that concerns a single row. It trusts none of the row's bytes.
final class RowCheck {
  private final KeyValueTable table;
  private final TableDescription description;
  private final StorageContext context;
  private final RowRules rules;
  private final Frame ofIndexes;
  private final Frame frame;
  private final Map<Integer, Evaluator> generated = new LinkedHashMap<>();
  private final Map<String, Evaluator> checks = new LinkedHashMap<>();
  private final List<Parent> parents = new ArrayList<>();

  /// A foreign key, with the unique index that it references.
  ///
  /// @param positions the child's columns, in the order of that index
  private record Parent(
      String constraint, List<Integer> positions, KeyValueTable table, StoredIndex index) {}

  RowCheck(KeyValueTable table, StorageContext context) {
    this.table = table;
    this.description = table.description();
    this.context = context;
    this.rules = table.rules();
    this.ofIndexes = rules.newFrame(context);
    var slots = new Slots();
    var compiler =
        new ScalarCompiler(
            slots,
            ScalarCompiler.Subqueries.NONE,
            IntStream.range(0, description.columns().size())
                .mapToObj(description::reference)
                .toList());
    TableDescription.Rules bound = description.rules().get();
    bound.generated().forEach((at, value) -> generated.put(at, compiler.compile(value)));
    bound.checks().stream()
        .filter(check -> !isGuard(check.name()))
        .forEach(check -> checks.put(check.name(), compiler.compile(check.condition())));
    this.frame = slots.newFrame(context, List.of(), new Memory(Long.MAX_VALUE));
    description.definition().constraints(ConstraintDefinition.ForeignKey.class).stream()
        .filter(
            key -> !isGuard(key.name()) && !context.catalog().table(key.parent()).isPartitioned())
        .forEach(this::addParent);
  }

  private void addParent(ConstraintDefinition.ForeignKey key) {
    KeyValueTable parent = context.catalog().table(key.parent());
    List<Integer> referenced = parent.description().positions(key.parentPlaces());
    List<Integer> own = description.positions(key.places());
    StoredIndex index =
        Stream.concat(Stream.of(parent.rows), parent.secondary.stream())
            .filter(one -> one.isUnique() && one.definition().isFilled())
            .filter(one -> Set.copyOf(one.positions()).equals(Set.copyOf(referenced)))
            .findFirst()
            .orElseThrow(() -> new SqlError("XX001", key.name() + " references no unique index"));
    List<Integer> positions =
        index.positions().stream().map(at -> own.get(referenced.indexOf(at))).toList();
    parents.add(new Parent(TableDescription.shownName(key.name()), positions, parent, index));
  }

  /// Adds what is wrong with a row to `problems`, and the keys that it needs to `expected`.
  void check(Entry entry, List<Problem> problems, List<Expected> expected) {
    String tableName = description.definition().name();
    StoredRow row;
    try {
      row = decode(entry.value());
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      problems.add(new Problem(tableName, entry.key() + " holds no row: " + damaged.getMessage()));
      return;
    } catch (SqlError invalid) {
      rethrowUnlessOfData(invalid);
      problems.add(
          new Problem(
              tableName,
              name(entry) + " has a value that its enum, domain or network type does not allow"));
      return;
    }
    String name = name(entry);
    if (!rowKey(row.suffix()).equals(Optional.of(entry.key()))) {
      problems.add(new Problem(tableName, name + " lies under the key of another"));
    }
    checkColumns(row.values(), name, problems);
    if (!holds(
        () ->
            description.partitions().map(all -> all.admits(row.values(), context)).orElse(true))) {
      problems.add(new Problem(tableName, name + " belongs to another partition"));
    }
    for (StoredIndex index : table.secondary) {
      if (index.definition().isFilled()) {
        var missing = new Problem(nameOf(index), name + " has no entry");
        attempt(() -> entries(index, row))
            .ifPresentOrElse(
                found ->
                    found.forEach(
                        key -> expected.add(new Expected(key, Optional.of(row.suffix()), missing))),
                () -> problems.add(missing));
      }
    }
    checks.forEach(
        (constraint, condition) -> {
          if (!holds(() -> !Boolean.FALSE.equals(condition.evaluate(row.values(), frame)))) {
            problems.add(
                new Problem(
                    TableDescription.shownName(constraint),
                    name
                        + " does not fit CHECK: correct the row, or drop the constraint and define it again"));
          }
        });
    for (Parent parent : parents) {
      if (parent.positions().stream().allMatch(at -> row.values()[at] != null)) {
        var orphan = new Problem(parent.constraint(), name + " has no parent");
        attempt(() -> parentKey(parent, row.values()))
            .flatMap(key -> key)
            .ifPresentOrElse(
                key -> expected.add(new Expected(key, Optional.empty(), orphan)),
                () -> problems.add(orphan));
      }
    }
  }

  private void checkColumns(@Nullable Object[] row, String name, List<Problem> problems) {
    for (int at = 0; at < row.length; at++) {
      Field field = description.columns().get(at).field();
      Object value = row[at];
      if (isGuard(field.name())) {
        continue;
      }
      if (value == null && !description.columns().get(at).stored().isNullable()) {
        problems.add(new Problem(field.name(), name + " has NULL"));
      }
      Evaluator expression = generated.get(at);
      if (expression != null
          && !holds(() -> equal(field, value, expression.evaluate(row, frame)))) {
        problems.add(
            new Problem(
                field.name(),
                "%s has a value that its expression no longer gives: recompute it with UPDATE %s SET %s = DEFAULT"
                    .formatted(name, qualifiedName(), Token.quoted(field.name()))));
      }
    }
  }

  private String qualifiedName() {
    String name = Token.quoted(description.name());
    return description.schema().equals("public")
        ? name
        : Token.quoted(description.schema()) + "." + name;
  }

  private static boolean equal(Field field, @Nullable Object left, @Nullable Object right) {
    if (left == null || right == null) {
      return left == null && right == null;
    }
    // Equal numbers and documents can be stored differently, and json has no equality.
    return (field.type().category() == Category.NUMERIC
            || field.type().base().name().equals("jsonb"))
        ? field.type().erased().equal(left, right)
        : Arrays.equals(stored(field, left), stored(field, right));
  }

  private static byte[] stored(Field field, Object value) {
    var out = new TupleWriter();
    field.type().erased().store(out, value, field.modifier());
    return out.toBytes();
  }

  /// Decodes a row, with the end of the key that it should have.
  ///
  /// @throws SqlError if a value does not belong to its type
  private StoredRow decode(Value bytes) {
    @Nullable Object[] values = table.format.decode(Value.EMPTY, bytes).values();
    for (int at = 0; at < values.length; at++) {
      Field field = description.columns().get(at).field();
      Object value = values[at];
      if (value != null && isRestricted(field.type()) && !isGuard(field.name())) {
        Type<Object> type = field.type().erased();
        var _ = type.parse(type.format(value, context), context);
      }
    }
    var suffix = new TupleWriter();
    if (table.format.isNumbered()) {
      suffix.integer(new TupleReader(bytes.unsafeBytes()).integer());
    } else {
      RowRules.Keys keys = rules.keys(table.rows);
      StoredIndex.append(suffix, keys.fields(), Evaluator.all(keys.values(), values, ofIndexes));
    }
    return new StoredRow(Value.wrap(suffix.toBytes()), bytes, values);
  }

  /// Whether a type allows fewer values than its encoding can hold.
  private static boolean isRestricted(Type<?> type) {
    return switch (type) {
      case ArrayType array -> isRestricted(array.element());
      case EnumType _, DomainType<?> _, NetworkType _, RecordType _ -> true;
      default -> false;
    };
  }

  /// Names a row by its first column.
  private String name(Entry entry) {
    if (description.columns().isEmpty()) {
      return "row " + entry.key();
    }
    Field field = description.columns().getFirst().field();
    boolean isBare = field.type().category() == Category.NUMERIC;
    return "row "
        + attempt(
                () ->
                    Optional.ofNullable(
                            table.format.new Decoder(List.of(0))
                                .decode(Value.EMPTY, entry.value())[0])
                        .map(value -> field.type().erased().format(value, context))
                        .map(text -> isBare ? text : Token.literal(text))
                        .orElse("NULL"))
            .orElseGet(entry.key()::toString);
  }

  String nameOf(StoredIndex index) {
    return description.shownName(index.definition());
  }

  /// Returns the key of the row that an index entry points to, unless no row can have it.
  Optional<Key> rowKey(Value suffix) {
    return attempt(() -> table.rowKey(suffix));
  }

  /// A row that cannot be decoded has been reported already, so it passes.
  boolean hasEntry(Value bytes, StoredIndex index, Key entry) {
    return attempt(() -> decode(bytes))
        .map(row -> holds(() -> entries(index, row).contains(entry)))
        .orElse(true);
  }

  private Collection<Key> entries(StoredIndex index, StoredRow row) {
    return index.isInverted()
        ? new GinIndex(table, index, ofIndexes).entries(row)
        : entry(index, row).stream().toList();
  }

  private Optional<Key> entry(StoredIndex index, StoredRow row) {
    RowRules.Keys keys = rules.keys(index);
    if (keys.condition().isPresent() && !keys.condition().get().holds(row.values(), ofIndexes)) {
      return Optional.empty();
    }
    @Nullable Object[] values = Evaluator.all(keys.values(), row.values(), ofIndexes);
    var out = new TupleWriter().raw(index.prefix().unsafeBytes());
    StoredIndex.append(out, keys.fields(), values);
    if (!index.isUniqueFor(values)) {
      out.raw(row.suffix().unsafeBytes());
    }
    return Optional.of(table.locate(index, Key.wrap(out.toBytes()), row.suffix()));
  }

  /// Returns the key of a row's parent in the referenced index, unless the parent's columns cannot
  /// hold the row's values.
  private Optional<Key> parentKey(Parent parent, @Nullable Object[] row) {
    StoredIndex index = parent.index();
    List<Field> fields = parent.table().fields(index.positions());
    List<Object> own =
        parent.positions().stream().map(at -> Objects.requireNonNull(row[at])).toList();
    return KeyValues.equal(own, table.fields(parent.positions()), fields, context)
        .flatMap(
            values -> {
              var range = new Table.Range(values, Optional.empty(), Optional.empty());
              KeyRange point = index.keys(range, fields);
              var home = new TupleWriter();
              parent
                  .table()
                  .homes
                  .filter(homes -> !homes.isGlobal(index))
                  .map(homes -> index.positions().indexOf(homes.position()))
                  .ifPresent(at -> home.text(values.get(at).toString()));
              return point.isEmpty()
                  ? Optional.empty()
                  : Optional.of(
                      parent.table().locate(index, point.start(), Value.wrap(home.toBytes())));
            });
  }

  private static boolean holds(BooleanSupplier test) {
    return attempt(test::getAsBoolean).orElse(false);
  }

  /// Returns empty if bad data makes a computation fail.
  private static <T> Optional<T> attempt(Supplier<T> computation) {
    try {
      return Optional.of(computation.get());
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return Optional.empty();
    } catch (SqlError failed) {
      rethrowUnlessOfData(failed);
      return Optional.empty();
    }
  }

  /// A cancellation, a refusal or an exceeded limit says nothing about the row.
  private static void rethrowUnlessOfData(SqlError failed) {
    if (failed.state().matches("(08|0A|40|42|53|57|58)...")) {
      throw failed;
    }
  }
}
