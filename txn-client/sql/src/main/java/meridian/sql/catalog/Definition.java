package meridian.sql.catalog;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.RegionId;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TriggerSource;
import meridian.txn.PlacementRequest;

/// An object in the catalog, identified by a number that is never reused.
public sealed interface Definition {
  long number();

  /// A table, a view, or a sequence; no two have the same name, whatever their kind.
  sealed interface Named extends Definition
      permits TableDefinition, ViewDefinition, Sequence, Unknown {
    String name();
  }

  /// A sequence, which generates `first`, `first + step`, and so on within its bounds. Its counter
  /// is stored separately, under its own key.
  ///
  /// @param isOfColumn whether it belongs to an identity column, and is dropped with the table
  ///
  /// @param bits the size of its type: 16, 32 or 64
  record Sequence(
      long number,
      String name,
      long first,
      long step,
      long least,
      long most,
      boolean isOfColumn,
      int bits)
      implements Named {
    /// The counter of a dropped sequence. It lies outside the bounds, so a session that still knows
    /// the sequence gets no values, and reloads the catalog.
    public static final long RETIRED = Long.MIN_VALUE / 2;

    /// Creates a sequence whose type is the one that a default bound shows, or else `bigint`.
    public Sequence(
        long number,
        String name,
        long first,
        long step,
        long least,
        long most,
        boolean isOfColumn) {
      this(number, name, first, step, least, most, isOfColumn, impliedBits(least, most));
    }

    private static int impliedBits(long least, long most) {
      long widest = Math.max(most, ~least);
      return widest == Short.MAX_VALUE
          ? Short.SIZE
          : widest == Integer.MAX_VALUE ? Integer.SIZE : Long.SIZE;
    }

    public Sequence withImpliedType() {
      return withBits(impliedBits(least, most));
    }

    Sequence withBits(int size) {
      return new Sequence(number, name, first, step, least, most, isOfColumn, size);
    }

    public boolean canRetire() {
      return ((double) (step > 0 ? least : most) - first) / step > RETIRED / 2.0;
    }

    public Sequence identified(long otherNumber, String otherName) {
      return new Sequence(otherNumber, otherName, first, step, least, most, isOfColumn, bits);
    }

    public Sequence ofColumn(boolean isIdentity) {
      return new Sequence(number, name, first, step, least, most, isIdentity, bits);
    }

    /// Converts the counter of a sequence with another start or step. The next value then lies at
    /// least one new step beyond all that were taken.
    public long counterAfter(Sequence old, long taken) {
      BigInteger position =
          BigInteger.valueOf(taken)
              .min(old.count())
              .subtract(taken > 0 ? BigInteger.ONE : BigInteger.ZERO);
      BigInteger distance =
          position
              .multiply(BigInteger.valueOf(old.step))
              .add(BigInteger.valueOf(old.first))
              .subtract(BigInteger.valueOf(first));
      return new BigDecimal(distance)
          .divide(BigDecimal.valueOf(step), RoundingMode.CEILING)
          .add(taken > 0 ? BigDecimal.ONE : BigDecimal.ZERO)
          .longValueExact();
    }

    /// The options of CREATE SEQUENCE that give its values.
    public String options() {
      return "START WITH %d INCREMENT BY %d MINVALUE %d MAXVALUE %d"
          .formatted(first, step, least, most);
    }

    /// Returns the bound at which the sequence ends.
    public long last() {
      return step > 0 ? most : least;
    }

    /// Returns the total number of values that the sequence can generate.
    public BigInteger count() {
      return positionOf(last()).add(BigInteger.ONE);
    }

    /// Returns the number of whole steps from the first value to another.
    public BigInteger positionOf(long value) {
      return BigInteger.valueOf(value)
          .subtract(BigInteger.valueOf(first))
          .divide(BigInteger.valueOf(step));
    }
  }

  /// An object that is not a relation. Each kind has its own namespace.
  sealed interface Auxiliary extends Definition {
    String name();
  }

  /// A schema other than the default one; see [QualifiedName].
  record Schema(long number, String name) implements Auxiliary {}

  /// A key prefix with a placement policy.
  ///
  /// @param regions the regions that hold its replicas; the first leads
  record Tablespace(long number, String name, List<String> regions, Survival survival, State state)
      implements Auxiliary {
    public static final String DEFAULT_NAME = "pg_default";

    /// What may fail while its tables stay available. The names are stored.
    public enum Survival {
      NONE,
      NODE,
      REGION;

      public String label() {
        return name().toLowerCase(Locale.ROOT);
      }
    }

    public Tablespace {
      regions = List.copyOf(regions);
    }

    /// Tables may use it once its policy has been met. The names are stored.
    public enum State {
      CREATING,
      READY,
      DROPPING
    }

    public boolean isReady() {
      return state == State.READY;
    }

    /// The options of CREATE TABLESPACE, with their values.
    public Map<String, String> options() {
      return new TreeMap<>(
          Map.of("regions", String.join(",", regions), "survive", survival.label()));
    }

    public Tablespace in(State other) {
      return new Tablespace(number, name, regions, survival, other);
    }

    public PlacementRequest policy() {
      return new PlacementRequest(
          "tablespace " + name,
          SqlKeyLayout.tablespace(number),
          regions.stream().map(RegionId::new).toList(),
          survival == Survival.NONE ? 1 : 3,
          survival == Survival.REGION);
    }
  }

  /// A comment on an object whose own definition has no place for one.
  ///
  /// @param owner the number of the object, or of the relation that it is part of; 0 for `public`
  /// @param part empty for the owner itself, or else `index`, `constraint` or `column`
  /// @param name that of the part. A view's column is given by its position.
  record Comment(long number, long owner, String part, String name, String text)
      implements Auxiliary {
    public static final String INDEX = "index";
    public static final String CONSTRAINT = "constraint";
    public static final String COLUMN = "column";

    public Comment on(long otherOwner, String otherName) {
      return new Comment(number, otherOwner, part, otherName, text);
    }
  }

  /// The record of a CREATE EXTENSION. Its functions are built in.
  record Extension(long number, String name, String schema) implements Auxiliary {}

  /// A user's function. Several may have one name, with different types of parameters.
  record Routine(long number, String name, FunctionSource source, String comment)
      implements Auxiliary {
    /// The text by which stored SQL calls it.
    public String signature() {
      return name + "(" + String.join(", ", source.types()) + ")";
    }
  }

  /// A trigger.
  ///
  /// @param table the stored name of its table, whose number may change
  /// @param function the number of its [Routine]
  record Trigger(long number, String table, long function, TriggerSource source, boolean isEnabled)
      implements Auxiliary {
    @Override
    public String name() {
      return source.name();
    }

    public Trigger with(TriggerSource other) {
      return new Trigger(number, table, function, other, isEnabled);
    }

    public Trigger with(String otherTable, boolean fires) {
      return new Trigger(number, otherTable, function, source, fires);
    }
  }

  /// An enum, with its labels in sort order. Rows and indexes store the labels as text.
  ///
  /// @param orders the `enumsortorder` of each label
  /// @param renames how often a label has been renamed
  record EnumType(long number, String name, List<String> labels, List<Float> orders, long renames)
      implements UserType {
    public EnumType {
      labels = List.copyOf(labels);
      orders = List.copyOf(orders);
    }

    public EnumType(long number, String name, List<String> labels) {
      this(number, name, labels, counted(labels.size()), 0);
    }

    private static List<Float> counted(int count) {
      return IntStream.rangeClosed(1, count).mapToObj(order -> (float) order).toList();
    }

    boolean hasCountedOrders() {
      return orders.equals(counted(labels.size()));
    }

    /// Inserts a label. As in PostgreSQL, all are numbered again if no order lies between its
    /// neighbors.
    public EnumType withLabel(int position, String label) {
      float order;
      if (position == labels.size()) {
        order = labels.isEmpty() ? 1 : orders.getLast() + 1;
      } else if (position == 0) {
        order = orders.getFirst() - 1;
      } else {
        order = (orders.get(position - 1) + orders.get(position)) / 2;
      }
      if (orders.contains(order)) {
        return new EnumType(number, name, labels, counted(labels.size()), renames)
            .withLabel(position, label);
      }
      var moreLabels = new ArrayList<>(labels);
      var moreOrders = new ArrayList<>(orders);
      moreLabels.add(position, label);
      moreOrders.add(position, order);
      return new EnumType(number, name, moreLabels, moreOrders, renames);
    }

    @Override
    public UserType identified(long otherNumber, String otherName) {
      return new EnumType(otherNumber, otherName, labels, orders, renames);
    }
  }

  /// A domain. Its columns have its base type, and a copy of its default.
  ///
  /// @param type the base type, in the form of [ColumnDefinition#type]
  /// @param source the base type as written, or a user's type as in a signature
  record Domain(
      long number,
      String name,
      String type,
      String source,
      boolean isNullable,
      Optional<IndexExpressions.Term> initial,
      List<Check> checks)
      implements UserType {
    public Domain with(Optional<IndexExpressions.Term> otherInitial, List<Check> otherChecks) {
      return new Domain(number, name, type, source, isNullable, otherInitial, otherChecks);
    }

    @Override
    public List<String> types() {
      return source.contains(".") && !source.toLowerCase(Locale.ROOT).contains("pg_catalog")
          ? List.of(source)
          : List.of();
    }

    /// Returns a copy with its default and its checks changed.
    public Domain mapTerms(UnaryOperator<IndexExpressions.Term> change) {
      return with(
          initial.map(change),
          checks.stream().map(one -> new Check(one.name, change.apply(one.condition))).toList());
    }

    /// A check, whose SQL reads the value as `?1`.
    public record Check(String name, IndexExpressions.Term condition) {}

    @Override
    public UserType identified(long otherNumber, String otherName) {
      return new Domain(otherNumber, otherName, type, source, isNullable, initial, checks);
    }
  }

  /// A composite type. Its attributes never change, because stored rows depend on them.
  record CompositeType(long number, String name, List<Attribute> attributes) implements UserType {
    /// @param type a built-in type with its modifier, or a qualified name as in a signature
    public record Attribute(String name, String type) {}

    public CompositeType {
      attributes = List.copyOf(attributes);
    }

    @Override
    public List<String> types() {
      return attributes.stream().map(Attribute::type).toList();
    }

    public CompositeType mapTypes(UnaryOperator<String> change) {
      return new CompositeType(
          number,
          name,
          attributes.stream().map(one -> new Attribute(one.name, change.apply(one.type))).toList());
    }

    @Override
    public UserType identified(long otherNumber, String otherName) {
      return new CompositeType(otherNumber, otherName, attributes);
    }
  }

  /// The extension `citext`, and its type. It has that type's name, and so a schema.
  record Citext(long number, String name) implements UserType {
    public static final String NAME = "citext";

    @Override
    public UserType identified(long otherNumber, String otherName) {
      return new Citext(otherNumber, otherName);
    }
  }

  /// An enum, a domain, a composite type or `citext`. They share one namespace.
  sealed interface UserType extends Auxiliary {
    Pattern CALL = Pattern.compile("MERIDIAN_(?:ENUM\\w*|DOMAIN)\\((U&)?('(?:[^']|'')*+')");

    Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|(\\+\\p{XDigit}{6}|\\p{XDigit}{4}))");

    UserType identified(long otherNumber, String otherName);

    /// The types of which it consists. The user's among them are named as in a signature.
    default List<String> types() {
      return List.of();
    }

    /// Whether stored SQL names this type.
    default boolean isUsedIn(String storedSql) {
      return StoredSql.mayName(storedSql, number())
          || CALL.matcher(storedSql)
              .results()
              .anyMatch(
                  call ->
                      Token.literal(name())
                          .equals(
                              call.group(1) == null ? call.group(2) : unescaped(call.group(2))));
    }

    private static String unescaped(String literal) {
      return ESCAPE
          .matcher(literal)
          .replaceAll(
              escape ->
                  Matcher.quoteReplacement(
                      escape.group(1) == null
                          ? "\\"
                          : Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    default boolean isTypeOf(ColumnDeclaration column) {
      return column.userType().filter(name()::equalsIgnoreCase).isPresent();
    }

    default boolean isUsedBy(TableDefinition table) {
      return table.columns().stream().anyMatch(column -> isTypeOf(column.declared()))
          || table.expressions().anyMatch(this::isUsedIn);
    }
  }

  /// A definition in a later release's format, which this release cannot use.
  record Unknown(long number, String name, long format) implements Named {}

  /// A dropped table, index or copy of a table, whose keys have not been deleted yet.
  ///
  /// @param index the index's number in the table; 0 for the whole table
  /// @param tablespaces where the keys are
  record Dropped(long number, long table, int index, List<Long> tablespaces) implements Definition {
    static final List<Long> IN_DEFAULT = List.of(Placement.DEFAULT_TABLESPACE);

    public Dropped {
      tablespaces = List.copyOf(tablespaces);
    }

    /// Whether the table may still exist in other tablespaces.
    public boolean isOfCopy() {
      return index == 0 && number != table;
    }

    /// Returns the ranges of keys to delete.
    public List<KeyRange> ranges() {
      Key prefix =
          index == 0 ? Key.wrap(SqlKeyLayout.table(table)) : SqlKeyLayout.index(table, index);
      return tablespaces.stream()
          .map(tablespace -> SqlKeyLayout.under(SqlKeyLayout.in(tablespace, prefix).unsafeBytes()))
          .toList();
    }
  }
}
