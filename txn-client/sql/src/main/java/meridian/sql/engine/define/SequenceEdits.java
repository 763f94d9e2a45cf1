package meridian.sql.engine.define;

import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition.Sequence;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.system.ObjectTexts;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SequenceOptions;
import meridian.sql.syntax.SequenceOptions.Option;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TypeName;

/// Creates and alters sequences.
record SequenceEdits(Draft draft) {
  /// The values of a sequence's type.
  private record Range(long least, long most) {
    static final List<Range> ALL =
        List.of(
            new Range(Short.MIN_VALUE, Short.MAX_VALUE),
            new Range(Integer.MIN_VALUE, Integer.MAX_VALUE),
            new Range(Long.MIN_VALUE, Long.MAX_VALUE));

    static Range of(Type<?> type) {
      int index = List.<Type<?>>of(INT2, INT4, INT8).indexOf(type);
      if (index < 0) {
        throw invalid(
            "the type of a sequence or an identity column must be smallint, integer, or bigint");
      }
      return ALL.get(index);
    }

    static Range of(Sequence sequence) {
      return of(ObjectTexts.typeOf(sequence));
    }

    int bits() {
      return Long.bitCount(most) + 1;
    }
  }

  /// Returns the sequences that are dropped with some columns.
  static List<Sequence> ownedBy(Catalog stored, List<ColumnDefinition> columns) {
    return columns.stream()
        .flatMap(
            column ->
                Stream.concat(
                    column.declared().ownedSequences().stream(),
                    column.filling() instanceof Filling.Identity identity
                        ? Stream.of(identity.sequence())
                        : Stream.of()))
        .distinct()
        .map(stored.definitions()::get)
        .filter(Sequence.class::isInstance)
        .map(Sequence.class::cast)
        .toList();
  }

  void create(SchemaStatement.CreateSequence statement) {
    QualifiedName name = draft.naming().created(statement.name());
    SequenceOptions options = statement.options();
    if (statement.ifNotExists() && !draft.naming().isFree(name, true)) {
      return;
    }
    refuseName(options);
    Sequence sequence =
        create(name, options.type().map(this::range).orElse(Range.ALL.getLast()), options, false);
    options.owner().ifPresent(column -> own(sequence, column));
  }

  private static void refuseName(SequenceOptions options) {
    if (options.name().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("invalid sequence option SEQUENCE NAME");
    }
  }

  private Range range(TypeName type) {
    return Range.of(draft.binder().type(type).type());
  }

  /// Creates the sequence of a serial or an identity column.
  Sequence createFor(
      long table, ColumnDefinition column, SequenceOptions options, boolean isIdentity) {
    if (options.type().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options");
    }
    QualifiedName owner = draft.names().of(draft.table(table));
    List<String> name =
        options
            .name()
            .orElseGet(
                () -> List.of(draft.naming().relation(owner, List.of(column.name()), "seq")));
    return create(
        draft
            .naming()
            .in(name.size() > 1 ? name.get(name.size() - 2) : owner.schema(), name.getLast()),
        Range.of(draft.catalog().field(column).type()),
        options,
        isIdentity);
  }

  private Sequence create(
      QualifiedName name, Range range, SequenceOptions options, boolean isIdentity) {
    long step = options.get(Option.INCREMENT).orElse(1);
    long least = options.get(Option.MINVALUE).orElse(step > 0 ? 1 : range.least);
    long most = options.get(Option.MAXVALUE).orElse(step > 0 ? range.most : -1);
    var sequence =
        new Sequence(
            draft.nextNumber(name),
            name.stored(),
            options.get(Option.START).orElse(step > 0 ? least : most),
            step,
            least,
            most,
            isIdentity,
            range.bits());
    check(sequence, range, options);
    draft.naming().requireFreeRelation(name);
    draft.naming().requireFreeType(name);
    draft.put(sequence);
    restart(sequence, options);
    return sequence;
  }

  private static void check(Sequence sequence, Range range, SequenceOptions options) {
    if (sequence.step() == 0) {
      throw invalid("INCREMENT must not be zero");
    }
    if (sequence.least() < range.least
        || sequence.most() > range.most
        || sequence.least() >= sequence.most()) {
      throw invalid("MINVALUE must be less than MAXVALUE, and both must fit the sequence's type");
    }
    for (long value :
        List.of(sequence.first(), options.get(Option.RESTART).orElse(sequence.first()))) {
      if (value < sequence.least() || value > sequence.most()) {
        throw invalid("the value " + value + " is not between MINVALUE and MAXVALUE");
      }
    }
    if (options.get(Option.CACHE).orElse(1) <= 0) {
      throw invalid("CACHE must be greater than zero");
    }
  }

  private static SqlError invalid(String message) {
    return SqlState.INVALID_PARAMETER_VALUE.error("%s", message);
  }

  private void restart(Sequence sequence, SequenceOptions options) {
    if (!options.has(Option.RESTART)) {
      return;
    }
    long value = options.get(Option.RESTART).orElse(sequence.first());
    BigInteger taken = sequence.positionOf(value);
    if (taken.bitLength() >= Long.SIZE - 2
        || sequence.first() + taken.longValue() * sequence.step() != value) {
      throw SqlError.unsupported(
          "restarting at a value that is not the start plus a multiple of the increment",
          "add START WITH that value");
    }
    draft.work.add(new RowWork.Restart(sequence, taken.longValue()));
  }

  /// Starts a sequence again. It gets a new number, so that no session uses up values that it has
  /// reserved.
  void restart(Sequence old) {
    long number = draft.sizes.mayRenumber() ? Renumbering.apply(draft, old.number()) : old.number();
    draft.work.add(new RowWork.Restart(old.identified(number, old.name()), 0));
  }

  void alter(SchemaStatement.AlterSequence statement) {
    draft
        .lookup()
        .optional(
            statement.ifExists(), () -> draft.lookup().relation(statement.name(), Kind.SEQUENCE))
        .ifPresent(entry -> alter((Sequence) entry.definition(), statement.options()));
  }

  void alter(Sequence old, SequenceOptions options) {
    refuseName(options);
    alter(old, options.type().map(this::range).orElse(Range.of(old)), options);
  }

  /// Makes an identity's sequence follow the type of its column.
  void retype(Sequence old, Type<?> type) {
    alter(old, Range.of(type), SequenceOptions.NONE);
  }

  private void alter(Sequence old, Range range, SequenceOptions options) {
    Range oldRange = Range.of(old);
    long step = options.get(Option.INCREMENT).orElse(old.step());
    long least =
        options.has(Option.MINVALUE)
            ? options.get(Option.MINVALUE).orElse(step > 0 ? 1 : range.least)
            : old.least() == oldRange.least ? range.least : old.least();
    long most =
        options.has(Option.MAXVALUE)
            ? options.get(Option.MAXVALUE).orElse(step > 0 ? range.most : -1)
            : old.most() == oldRange.most ? range.most : old.most();
    var changed =
        new Sequence(
            old.number(),
            old.name(),
            options.get(Option.START).orElse(old.first()),
            step,
            least,
            most,
            old.isOfColumn(),
            range.bits());
    check(changed, range, options);
    boolean restarts = options.has(Option.RESTART);
    if (!restarts && (step > 0) != (old.step() > 0)) {
      throw SqlError.unsupported(
          "changing the direction of a sequence that goes on", "add RESTART");
    }
    draft.put(changed);
    options.owner().ifPresent(column -> own(changed, column));
    if (changed.equals(old)) {
      if (restarts && options.get(Option.RESTART).isEmpty()) {
        restart(old);
      } else {
        restart(old, options);
      }
      return;
    }
    // A session that knows the old definition would make other values of the same counter.
    boolean isReplaced = changed.first() != old.first() || step != old.step();
    Sequence sequence =
        isReplaced
            ? changed.identified(Renumbering.apply(draft, old.number()), old.name())
            : changed;
    if (restarts) {
      restart(sequence, options);
    } else if (draft.before.stored().definitions().containsKey(old.number())) {
      draft.work.add(new RowWork.Continue(old, sequence));
    }
  }

  /// @param name that of a column, after that of its table; empty for NONE
  private void own(Sequence sequence, List<String> name) {
    if (name.size() == 1) {
      throw SqlState.SYNTAX_ERROR.error("invalid OWNED BY option: specify table.column or NONE");
    }
    if (sequence.isOfColumn()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot change ownership of identity sequence");
    }
    draft.set(disowned(draft.stored(), sequence.number()));
    if (name.isEmpty()) {
      return;
    }
    TableDefinition table =
        draft.lookup().table(name.subList(0, name.size() - 1), "a sequence that this column owns");
    if (!draft.names().of(table).schema().equals(draft.names().of(sequence).schema())) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "sequence must be in same schema as table it is linked to");
    }
    ColumnDeclaration column = Lookup.column(table, name.getLast()).declared();
    draft.put(
        table.with(
            Lookup.column(table, name.getLast())
                .with(
                    column.owning(
                        Relation.concat(column.ownedSequences(), List.of(sequence.number()))))));
  }

  /// Returns a catalog in which no column owns a sequence.
  static Catalog disowned(Catalog stored, long sequence) {
    return stored.mapColumns(
        column ->
            column.with(
                column
                    .declared()
                    .owning(
                        column.declared().ownedSequences().stream()
                            .filter(one -> one != sequence)
                            .toList())));
  }
}
