package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import meridian.model.Value;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.ConstraintTiming;

/// Encodes definitions as tuples: fields in order, each list preceded by its length. In every
/// format, the first element is the format number and the second is the name.
///
/// The encoding is permanent: every later release must read it, and a new layout needs a new format
/// number.
final class DefinitionCodec {
  /// The format in which definitions are written. Those of earlier formats are still read.
  static final long FORMAT_LAST = 5;

  /// The last format that release 0.5.0 reads. It is written until the upgrade is finished.
  private static final long FORMAT_FORMER = 4;

  /// The meaning of the SQL text in a table or a view. It follows their other fields. A definition
  /// without one has dialect 1. Dialect 2 only adds functions, so text of dialect 1 may be stored
  /// again under it.
  static final long DIALECT = 2;

  private static final int TABLE = 1;
  private static final int VIEW = 2;
  private static final int SEQUENCE = 3;
  private static final int DROPPED = 4;
  private static final int SCHEMA = 5;
  private static final int ENUM = 6;
  private static final int EXTENSION = 7;
  private static final int DOMAIN = 8;
  private static final int FUNCTION = 9;
  private static final int TRIGGER = 10;
  private static final int TABLESPACE = 11;
  private static final int COMMENT = 12;
  private static final int COMPOSITE = 13;
  private static final int CITEXT = 14;

  private static final int COPIES = 1;
  private static final int BY_COLUMN = 2;

  private static final int NOTHING = 0;
  private static final int DEFAULT = 1;
  private static final int GENERATED = 2;
  private static final int IDENTITY = 3;

  private static final int UNIQUE = 1;
  private static final int CHECK = 2;
  private static final int FOREIGN_KEY = 3;

  private DefinitionCodec() {}

  /// Whether a definition was decoded from a format whose names and SQL are H2's.
  static boolean isFormer(Definition definition, Value value) {
    return !(definition instanceof Definition.Dropped || definition instanceof Definition.Unknown)
        && new TupleReader(value.unsafeBytes()).integer() <= FORMAT_FORMER;
  }

  /// @param isFormer whether to write format 4. The record of dropped keys always has that format.
  static Value encode(Definition definition, boolean isFormer) {
    var out =
        new TupleWriter()
            .integer(
                isFormer || definition instanceof Definition.Dropped ? FORMAT_FORMER : FORMAT_LAST);
    switch (definition) {
      // A driver that cannot read a format reserves the first text as a table's name, so it is not
      // the object's own.
      case Definition.Schema schema ->
          out.text("schema " + schema.name()).integer(SCHEMA).text(schema.name());
      case Definition.Extension extension ->
          out.text("extension " + extension.name())
              .integer(EXTENSION)
              .text(extension.name())
              .text(extension.schema());
      case Definition.EnumType type -> {
        out.text("type " + type.name()).integer(ENUM).text(type.name());
        writeAll(out, type.labels(), out::text);
        if (!isFormer && (!type.hasCountedOrders() || type.renames() > 0)) {
          writeAll(out.integer(DIALECT), type.orders(), order -> out.real(order.floatValue()));
        }
        if (!isFormer && type.renames() > 0) {
          out.integer(type.renames());
        }
      }

      case Definition.Citext type ->
          out.text("type " + type.name()).integer(CITEXT).text(type.name());
      case Definition.CompositeType type -> {
        out.text("type " + type.name()).integer(COMPOSITE).text(type.name());
        writeAll(out, type.attributes(), one -> out.text(one.name()).text(one.type()));
      }
      case Definition.Domain domain -> {
        out.text("type " + domain.name())
            .integer(DOMAIN)
            .text(domain.name())
            .text(domain.type())
            .text(domain.source())
            .bool(domain.isNullable());
        domain.initial().ifPresentOrElse(term -> write(out, term), out::nullValue);
        writeAll(out, domain.checks(), check -> write(out.text(check.name()), check.condition()));
      }
      case Definition.Routine function ->
          RoutineCodec.write(out.text("function " + function.name()).integer(FUNCTION), function);
      case Definition.Trigger trigger ->
          RoutineCodec.write(out.text("trigger " + trigger.name()).integer(TRIGGER), trigger);
      case Definition.Tablespace tablespace -> {
        out.text("tablespace " + tablespace.name()).integer(TABLESPACE).text(tablespace.name());
        writeAll(out, tablespace.regions(), out::text);
        out.text(tablespace.survival().name()).text(tablespace.state().name());
      }
      case Definition.Comment comment ->
          out.text("comment " + comment.number())
              .integer(COMMENT)
              .integer(comment.owner())
              .text(comment.part())
              .text(comment.name())
              .text(comment.text());
      case TableDefinition table -> write(out, table, isFormer);
      case ViewDefinition view -> {
        out.text(view.name()).integer(VIEW);
        writeAll(out, view.columns(), out::text);
        out.text(view.query());
        writeAll(out, view.tables(), out::integer);
        out.text(view.comment()).integer(DIALECT);
        view.declared().forEach(column -> write(out, column));
      }
      case Definition.Sequence sequence -> {
        out.text(sequence.name())
            .integer(SEQUENCE)
            .integer(sequence.first())
            .integer(sequence.step())
            .integer(sequence.least())
            .integer(sequence.most())
            .bool(sequence.isOfColumn());
        if (!isFormer && !sequence.equals(sequence.withImpliedType())) {
          out.integer(DIALECT).integer(sequence.bits());
        }
      }
      case Definition.Dropped dropped -> {
        out.text("dropped keys " + dropped.number());
        out.integer(DROPPED).integer(dropped.table()).integer(dropped.index());
        writeAll(out, dropped.tablespaces(), out::integer);
      }
      case Definition.Unknown unknown ->
          throw new IllegalArgumentException(
              "cannot encode a definition of an unknown format: " + unknown);
    }
    return Value.wrap(out.toBytes());
  }

  private static void write(TupleWriter out, TableDefinition table, boolean isFormer) {
    out.text(table.name()).integer(TABLE).integer(table.stamp());
    writeAll(out, table.columns(), column -> write(out, column));
    out.integer(table.placesUsed());
    writeAll(
        out,
        table.indexes(),
        index -> {
          out.integer(index.number()).text(index.name()).integer(index.kind().code());
          writeAll(out, index.places(), out::integer);
          out.bool(index.isOfConstraint()).bool(index.isFilled());
          index.computed().ifPresentOrElse(computed -> write(out, computed), out::nullValue);
        });
    out.integer(table.indexesUsed());
    writeAll(out, table.constraints(), constraint -> write(out, constraint));
    out.text(table.comment());
    out.text(table.contents().name());
    write(out, table.placement());
    out.integer(DIALECT);
    List<ConstraintDefinition.ForeignKey> keys =
        table.constraints(ConstraintDefinition.ForeignKey.class);
    boolean hasHistory =
        !isFormer
            && (!table.droppedColumns().isEmpty()
                || table.indexes().stream()
                    .anyMatch(
                        one -> one.declared().status() != IndexDeclaration.Status.INDEPENDENT));
    boolean hasPartitioning =
        hasHistory || (!isFormer && !table.partitioning().equals(Partitioning.NONE));
    boolean hasKeyOptions =
        hasPartitioning
            || (!isFormer
                && keys.stream()
                    .anyMatch(
                        key ->
                            !key.options().equals(ConstraintDefinition.ForeignKey.Options.NONE)));
    boolean hasAdditions =
        !isFormer
            && (hasKeyOptions
                || !table.constraints().stream().allMatch(ConstraintDefinition::isValid)
                || table.indexes().stream().anyMatch(one -> !one.declared().included().isEmpty()));
    boolean hasIndexDeclarations =
        hasAdditions
            || table.indexes().stream()
                .anyMatch(one -> !one.declared().equals(IndexDeclaration.NONE));
    boolean hasTimings = hasIndexDeclarations || table.hasDeferrableConstraint();
    if (hasTimings
        || table.columns().stream()
            .anyMatch(column -> !column.declared().equals(ColumnDeclaration.NONE))) {
      table.columns().forEach(column -> write(out, column.declared()));
    }
    if (hasTimings) {
      table.constraints().forEach(one -> out.text(one.timing().name()));
    }
    if (hasIndexDeclarations) {
      for (IndexDefinition index : table.indexes()) {
        writeAll(out.text(index.declared().method()), index.declared().classes(), out::text);
      }
    }
    if (hasAdditions) {
      table.constraints().forEach(one -> out.bool(one.isValid()));
      table.indexes().forEach(one -> writeAll(out, one.declared().included(), out::integer));
    }
    if (hasKeyOptions) {
      keys.forEach(
          key ->
              writeAll(
                  out.bool(key.options().matchesFully()), key.options().cleared(), out::integer));
    }
    if (hasPartitioning) {
      table.partitioning().write(out);
    }
    if (hasHistory) {
      writeAll(out, table.droppedColumns(), out::integer);
      table.indexes().forEach(one -> out.text(one.declared().status().name()));
    }
  }

  private static void write(TupleWriter out, Placement placement) {
    switch (placement) {
      case Placement.Copies copies -> {
        out.integer(COPIES).integer(copies.primary()).bool(copies.isReplicated());
        writeAll(out, copies.replicas(), out::integer);
        writeAll(out, copies.filling(), out::integer);
      }
      case Placement.ByColumn(SortedMap<String, Long> homes) ->
          writeAll(
              out.integer(BY_COLUMN),
              List.copyOf(homes.entrySet()),
              home -> out.text(home.getKey()).integer(home.getValue()));
    }
  }

  private static Placement placement(TupleReader in) {
    int kind = (int) in.integer();
    return switch (kind) {
      case COPIES ->
          new Placement.Copies(
              in.integer(), in.bool(), readAll(in, in::integer), readAll(in, in::integer));
      case BY_COLUMN -> {
        var homes = new TreeMap<String, Long>();
        readAll(in, () -> Map.entry(in.text(), in.integer()))
            .forEach(home -> homes.put(home.getKey(), home.getValue()));
        yield new Placement.ByColumn(homes);
      }
      default -> throw new IllegalArgumentException("unknown kind of placement: " + kind);
    };
  }

  private static void write(TupleWriter out, IndexExpressions index) {
    for (List<IndexExpressions.Term> terms :
        List.of(index.keys(), index.predicate().stream().toList())) {
      writeAll(out, terms, term -> write(out, term));
    }
    out.text(index.method());
    writeAll(out, index.classes(), out::text);
  }

  private static void write(TupleWriter out, IndexExpressions.Term term) {
    out.text(term.sql()).text(term.source());
  }

  private static void write(TupleWriter out, ColumnDeclaration column) {
    out.text(column.type());
    column.userType().ifPresentOrElse(out::text, out::nullValue);
    writeAll(out, column.ownedSequences(), out::integer);
  }

  private static void write(TupleWriter out, ColumnDefinition column) {
    out.text(column.name()).integer(column.place()).text(column.type()).bool(column.isNullable());
    switch (column.filling()) {
      case Filling.Nothing nothing -> out.integer(NOTHING);
      case Filling.Default(String expression) -> out.integer(DEFAULT).text(expression);
      case Filling.Generated(String expression) -> out.integer(GENERATED).text(expression);
      case Filling.Identity(long sequence, boolean isAlways) ->
          out.integer(IDENTITY).integer(sequence).bool(isAlways);
    }
    column.onUpdate().ifPresentOrElse(out::text, out::nullValue);
    out.text(column.comment());
    column.added().ifPresentOrElse(value -> out.bytes(value.unsafeBytes()), out::nullValue);
  }

  private static void write(TupleWriter out, ConstraintDefinition constraint) {
    out.text(constraint.name());
    switch (constraint) {
      case ConstraintDefinition.Unique unique -> {
        out.integer(UNIQUE);
        writeAll(out, unique.places(), out::integer);
        out.integer(unique.index()).bool(unique.isPrimary());
      }
      case ConstraintDefinition.Check check -> out.integer(CHECK).text(check.expression());
      case ConstraintDefinition.ForeignKey key -> {
        out.integer(FOREIGN_KEY);
        writeAll(out, key.places(), out::integer);
        out.integer(key.index()).integer(key.parent());
        writeAll(out, key.parentPlaces(), out::integer);
        out.text(key.key()).integer(key.onDelete().code()).integer(key.onUpdate().code());
      }
    }
  }

  static <T> void writeAll(TupleWriter out, List<T> all, Consumer<T> write) {
    out.integer(all.size());
    all.forEach(write);
  }

  /// Decodes a definition written by this release or an earlier one.
  ///
  /// @throws IllegalArgumentException if the bytes are not a valid definition
  static Definition decode(long number, Value value) {
    var in = new TupleReader(value.unsafeBytes());
    long format = in.integer();
    String name = in.text();
    if (format < 1 || format > FORMAT_LAST) {
      return new Definition.Unknown(number, name, format);
    }
    int kind = (int) in.integer();
    Definition definition =
        switch (kind) {
          case TABLE -> table(in, number, name, format);
          case TABLESPACE ->
              new Definition.Tablespace(
                  number,
                  in.text(),
                  readAll(in, in::text),
                  Definition.Tablespace.Survival.valueOf(in.text()),
                  Definition.Tablespace.State.valueOf(in.text()));
          case SCHEMA -> new Definition.Schema(number, in.text());
          case ENUM -> new Definition.EnumType(number, in.text(), readAll(in, in::text));
          case CITEXT -> new Definition.Citext(number, in.text());
          case COMPOSITE ->
              new Definition.CompositeType(
                  number,
                  in.text(),
                  readAll(in, () -> new Definition.CompositeType.Attribute(in.text(), in.text())));
          case DOMAIN ->
              new Definition.Domain(
                  number,
                  in.text(),
                  in.text(),
                  in.text(),
                  in.bool(),
                  optional(in, () -> term(in)),
                  readAll(in, () -> new Definition.Domain.Check(in.text(), term(in))));
          case COMMENT ->
              new Definition.Comment(number, in.integer(), in.text(), in.text(), in.text());
          case FUNCTION -> RoutineCodec.function(number, in);
          case TRIGGER -> RoutineCodec.trigger(number, in);
          case EXTENSION -> new Definition.Extension(number, in.text(), in.text());
          case VIEW ->
              new ViewDefinition(
                  number,
                  name,
                  readAll(in, in::text),
                  in.text(),
                  readAll(in, in::integer),
                  in.text(),
                  List.of());
          case SEQUENCE ->
              new Definition.Sequence(
                  number, name, in.integer(), in.integer(), in.integer(), in.integer(), in.bool());
          case DROPPED ->
              new Definition.Dropped(
                  number,
                  in.integer(),
                  (int) in.integer(),
                  format < 4 ? Definition.Dropped.IN_DEFAULT : readAll(in, in::integer));
          default -> throw new IllegalArgumentException("unknown kind of definition: " + kind);
        };
    // Text of a later dialect must not be evaluated with today's meaning.
    return in.isAtEnd() || in.integer() <= DIALECT
        ? withDeclarations(definition, in)
        : new Definition.Unknown(number, name, format);
  }

  static boolean isTablespace(Value value) {
    var in = new TupleReader(value.unsafeBytes());
    try {
      long format = in.integer();
      return format >= 4
          && format <= FORMAT_LAST
          && !in.text().isEmpty()
          && in.integer() == TABLESPACE;
    } catch (IllegalArgumentException other) {
      return false;
    }
  }

  private static Definition withDeclarations(Definition definition, TupleReader in) {
    if (in.isAtEnd()) {
      return definition;
    }
    if (definition instanceof Definition.EnumType type) {
      return new Definition.EnumType(
          type.number(),
          type.name(),
          type.labels(),
          readAll(in, in::real32),
          in.isAtEnd() ? 0 : in.integer());
    }
    if (definition instanceof Definition.Sequence sequence) {
      return sequence.withBits((int) in.integer());
    }
    if (definition instanceof ViewDefinition view) {
      return view.with(view.columns().stream().map(column -> declaration(in)).toList());
    }
    if (!(definition instanceof TableDefinition plain)) {
      return definition;
    }
    TableDefinition table = plain.mapColumns(column -> column.with(declaration(in)));
    if (!in.isAtEnd()) {
      table = table.mapConstraints(one -> timed(one, ConstraintTiming.valueOf(in.text()), plain));
    }
    if (!in.isAtEnd()) {
      table =
          table.mapIndexes(one -> one.with(new IndexDeclaration(in.text(), readAll(in, in::text))));
    }
    // Only format 5 has these.
    if (!in.isAtEnd()) {
      table =
          table
              .mapConstraints(one -> one.valid(in.bool()))
              .mapIndexes(one -> one.with(one.declared().including(places(in))));
    }
    if (!in.isAtEnd()) {
      table =
          table.mapConstraints(
              one ->
                  one instanceof ConstraintDefinition.ForeignKey key
                      ? key.with(new ConstraintDefinition.ForeignKey.Options(in.bool(), places(in)))
                      : one);
    }
    if (!in.isAtEnd()) {
      table = table.with(Partitioning.read(in));
    }
    return in.isAtEnd()
        ? table
        : table
            .withDroppedColumns(places(in))
            .mapIndexes(one -> one.with(IndexDeclaration.Status.valueOf(in.text())));
  }

  /// A key with a unique index is checked at once, whatever an earlier format has recorded.
  private static ConstraintDefinition timed(
      ConstraintDefinition constraint, ConstraintTiming timing, TableDefinition table) {
    return constraint instanceof ConstraintDefinition.Unique key
            && table
                .index(key.index())
                .filter(index -> index.kind() == IndexDefinition.Kind.PLAIN)
                .isEmpty()
        ? constraint
        : constraint.timed(timing);
  }

  private static ColumnDeclaration declaration(TupleReader in) {
    return new ColumnDeclaration(in.text(), optional(in, in::text), readAll(in, in::integer));
  }

  private static IndexExpressions.Term term(TupleReader in) {
    return new IndexExpressions.Term(in.text(), in.text());
  }

  private static IndexExpressions expressions(TupleReader in) {
    Supplier<IndexExpressions.Term> term = () -> term(in);
    return new IndexExpressions(
        readAll(in, term),
        readAll(in, term).stream().findFirst(),
        in.text(),
        readAll(in, in::text));
  }

  private static TableDefinition table(TupleReader in, long number, String name, long format) {
    boolean isSecondFormat = format > 1;
    return new TableDefinition(
        number,
        name,
        in.integer(),
        readAll(in, () -> column(in)),
        (int) in.integer(),
        readAll(
            in,
            () ->
                new IndexDefinition(
                    (int) in.integer(),
                    in.text(),
                    ofCode(IndexDefinition.Kind.values(), IndexDefinition.Kind::code, in),
                    places(in),
                    in.bool(),
                    in.bool(),
                    isSecondFormat ? optional(in, () -> expressions(in)) : Optional.empty(),
                    IndexDeclaration.NONE)),
        (int) in.integer(),
        readAll(in, () -> constraint(in)),
        in.text(),
        isSecondFormat
            ? TableDefinition.Contents.valueOf(in.text())
            : TableDefinition.Contents.WRITTEN,
        format < 4 ? Placement.inDefault() : placement(in));
  }

  private static ColumnDefinition column(TupleReader in) {
    return new ColumnDefinition(
        in.text(),
        (int) in.integer(),
        in.text(),
        in.bool(),
        filling(in),
        optional(in, in::text),
        in.text(),
        optional(in, in::bytes).map(Value::wrap),
        ColumnDeclaration.NONE);
  }

  private static Filling filling(TupleReader in) {
    int kind = (int) in.integer();
    return switch (kind) {
      case NOTHING -> new Filling.Nothing();
      case DEFAULT -> new Filling.Default(in.text());
      case GENERATED -> new Filling.Generated(in.text());
      case IDENTITY -> new Filling.Identity(in.integer(), in.bool());
      default -> throw new IllegalArgumentException("unknown kind of column default: " + kind);
    };
  }

  private static ConstraintDefinition constraint(TupleReader in) {
    String name = in.text();
    int kind = (int) in.integer();
    return switch (kind) {
      case UNIQUE ->
          new ConstraintDefinition.Unique(name, places(in), (int) in.integer(), in.bool());
      case CHECK -> new ConstraintDefinition.Check(name, in.text());
      case FOREIGN_KEY ->
          new ConstraintDefinition.ForeignKey(
              name,
              places(in),
              (int) in.integer(),
              in.integer(),
              places(in),
              in.text(),
              ofCode(Action.values(), Action::code, in),
              ofCode(Action.values(), Action::code, in),
              ConstraintTiming.NOT_DEFERRABLE);
      default -> throw new IllegalArgumentException("unknown kind of constraint: " + kind);
    };
  }

  private static <T> T ofCode(T[] all, ToIntFunction<T> code, TupleReader in) {
    long wanted = in.integer();
    return Arrays.stream(all)
        .filter(one -> code.applyAsInt(one) == wanted)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown code: " + wanted));
  }

  private static List<Integer> places(TupleReader in) {
    return readAll(in, () -> (int) in.integer());
  }

  static <T> Optional<T> optional(TupleReader in, Supplier<T> read) {
    return in.skipIfNull() ? Optional.empty() : Optional.of(read.get());
  }

  static <T> List<T> readAll(TupleReader in, Supplier<T> read) {
    int count = (int) in.integer();
    var all = new ArrayList<T>();
    for (int i = 0; i < count; i++) {
      all.add(read.get());
    }
    return all;
  }
}
