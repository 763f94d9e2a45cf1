package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Definition.Sequence;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Alters sequences, and their links to columns.
record SequenceEdits(DefinitionChange change) {
  Catalog apply(SchemaAction.OnSequence action, Catalog catalog) {
    return switch (action) {
      case SchemaAction.Own(List<String> column) -> own(catalog, column);
      case SchemaAction.SetMaximum limit ->
          catalog.with(limited(sequence(catalog, change.subject()), limit));
      case SchemaAction.SetIncrement(long step) ->
          withStep(catalog, sequence(catalog, change.subject()), step);
      case SchemaAction.Restart() -> renumbered(catalog, sequence(catalog, change.subject()));
      case SchemaAction.AddIdentity add -> addIdentity(catalog, add);
      case SchemaAction.SetIdentity set ->
          filled(
              catalog,
              set.column(),
              new Filling.Identity(identity(catalog, set.column()).number(), set.isAlways()));
      case SchemaAction.DropIdentity drop ->
          drop.ifExists()
                  && (column(catalog, drop.column()).declared().isSerial()
                      || !(column(catalog, drop.column()).filling() instanceof Filling.Identity))
              ? catalog
              : filled(catalog, drop.column(), new Filling.Nothing())
                  .without(List.of(identity(catalog, drop.column()).number()));
      case SchemaAction.NameSequence naming ->
          renamed(
              catalog,
              identity(catalog, naming.column()),
              change.names().sibling(change.subject(), naming.name()));
    };
  }

  static Sequence sequence(Catalog catalog, String name) {
    return catalog.all(Sequence.class).stream()
        .filter(one -> one.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() -> new SqlError("42809", '"' + name + "\" is not a sequence"));
  }

  private ColumnDefinition column(Catalog catalog, String name) {
    return CatalogNames.column(CatalogNames.table(catalog, change.subject()), name);
  }

  private Sequence identity(Catalog catalog, String name) {
    if (column(catalog, name).filling() instanceof Filling.Identity identity) {
      return (Sequence) catalog.get(identity.sequence());
    }
    throw new SqlError("55000", "column \"" + name + "\" is not an identity column");
  }

  private Catalog filled(Catalog catalog, String name, Filling filling) {
    ColumnDefinition column = column(catalog, name);
    return catalog.with(
        CatalogNames.table(catalog, change.subject())
            .with(column.with(filling).with(column.declared().typed("", Optional.empty()))));
  }

  String nameFor(SchemaAction.AddIdentity add) {
    return ConstraintNames.forRelation(
        change.before(), change.subject(), List.of(add.column()), "seq");
  }

  private Catalog addIdentity(Catalog catalog, SchemaAction.AddIdentity add) {
    ColumnDefinition column = column(catalog, add.column());
    if (column.isNullable() || !(column.filling() instanceof Filling.Nothing)) {
      throw new SqlError(
          "55000",
          "column \""
              + column.name()
              + "\" must be NOT NULL and have no default before it becomes an identity column");
    }
    Sequence sequence = sequence(catalog, nameFor(add));
    return filled(catalog, add.column(), new Filling.Identity(sequence.number(), add.isAlways()))
        .with(sequence.ofColumn(true));
  }

  private static Sequence limited(Sequence sequence, SchemaAction.SetMaximum limit) {
    long old = sequence.most();
    if (limit.isOfType()
        && old != Short.MAX_VALUE
        && old != Integer.MAX_VALUE
        && old < limit.most()) {
      return sequence;
    }
    if (limit.most() < sequence.first() || limit.most() <= sequence.least()) {
      throw new SqlError(
          "22023", "the maximum of " + sequence.name() + " must exceed its start and its minimum");
    }
    return sequence.upTo(limit.most());
  }

  /// A counter counts steps, so another step needs another counter.
  private static Catalog withStep(Catalog catalog, Sequence old, long step) {
    if (step == 0) {
      throw new SqlError("22023", "INCREMENT must not be zero");
    }
    var next =
        new Sequence(
            old.number(), old.name(), old.first(), step, old.least(), old.most(), old.isOfColumn());
    if (Long.signum(step) != Long.signum(old.step()) || !old.canRetire()) {
      throw SqlError.unsupported(
          "this INCREMENT for the direction or range of " + old.name(), "create another sequence");
    }
    return step == old.step() ? catalog : renumbered(catalog, next);
  }

  /// Gives a sequence a new number, and so a new counter. Unlike resetting the counter, this can be
  /// rolled back.
  private static Catalog renumbered(Catalog catalog, Sequence old) {
    if (!old.canRetire()) {
      throw SqlError.unsupported(
          "RESTART without a value for the range of " + old.name(), "use RESTART WITH");
    }
    long number = catalog.numberLast() + 1;
    return catalog
        .without(List.of(old.number()))
        .with(old.identified(number, old.name()))
        .mapColumns(
            column ->
                column.filling() instanceof Filling.Identity identity
                        && identity.sequence() == old.number()
                    ? column.with(new Filling.Identity(number, identity.isAlways()))
                    : owning(column, owned(column).map(one -> one == old.number() ? number : one)));
  }

  private static Stream<Long> owned(ColumnDefinition column) {
    return column.declared().ownedSequences().stream();
  }

  private static ColumnDefinition owning(ColumnDefinition column, Stream<Long> sequences) {
    return column.with(column.declared().owning(sequences.toList()));
  }

  /// The numbers of the sequences that belong to a column.
  static Stream<Long> sequencesOf(ColumnDefinition column) {
    return Stream.concat(
        owned(column),
        column.filling() instanceof Filling.Identity identity
            ? Stream.of(identity.sequence())
            : Stream.empty());
  }

  private Catalog own(Catalog catalog, List<String> owner) {
    Sequence sequence = sequence(catalog, change.subject());
    // A SERIAL column is an identity column here. Without its sequence, it keeps only a default.
    Catalog free =
        catalog
            .with(sequence.ofColumn(false))
            .mapColumns(
                column ->
                    column.filling() instanceof Filling.Identity identity
                            && identity.sequence() == sequence.number()
                        ? detached(column, identity, sequence)
                        : owning(column, owned(column).filter(one -> one != sequence.number())));
    if (owner.isEmpty()) {
      return free;
    }
    TableDefinition table =
        CatalogNames.table(free, change.names().relation(owner.subList(0, owner.size() - 1)));
    ColumnDefinition column = CatalogNames.column(table, owner.getLast());
    boolean isUnchanged =
        sequencesOf(catalog.table(table.number()).orElseThrow().columnAt(column.place()))
            .anyMatch(one -> one == sequence.number());
    return isUnchanged
        ? catalog
        : free.with(
            table.with(owning(column, Stream.concat(owned(column), Stream.of(sequence.number())))));
  }

  private static ColumnDefinition detached(
      ColumnDefinition column, Filling.Identity identity, Sequence sequence) {
    if (identity.isAlways()) {
      throw SqlError.unsupported("changing the owner of an identity sequence", "use DROP IDENTITY");
    }
    return column
        .with(nextValue(sequence.name()))
        .with(column.declared().typed("", Optional.empty()));
  }

  private static Filling nextValue(String sequence) {
    return new Filling.Default("NEXT VALUE FOR \"main\"." + Token.quoted(sequence));
  }

  static boolean isDefaultOf(ColumnDefinition column, Definition.Named sequence) {
    return column.filling().equals(nextValue(sequence.name()))
        || column.filling().equals(new Filling.Identity(sequence.number(), false));
  }

  static Catalog renamed(Catalog catalog, Sequence sequence, String name) {
    if (name.equals(sequence.name())) {
      return catalog;
    }
    if (catalog.hasRelation(name) && !name.equalsIgnoreCase(sequence.name())) {
      throw new SqlError("42S01", "relation \"" + name + "\" already exists");
    }
    Catalog next =
        catalog
            .with(sequence.identified(sequence.number(), name))
            .mapColumns(
                column ->
                    column.filling().equals(nextValue(sequence.name()))
                        ? column.with(nextValue(name))
                        : column);
    Pattern call =
        Pattern.compile(
            "(?i)(VAL\\('(main\\.\")?|VALUE FOR \"main\"\\.\")"
                + Pattern.quote(sequence.name())
                + "['\"]");
    if (!name.equalsIgnoreCase(sequence.name())) {
      AuxiliaryEdits.refuseUse(
          next,
          "an expression with the sequence " + sequence.name(),
          table -> table.expressions().anyMatch(call.asPredicate()),
          view -> call.matcher(view.query()).find());
    }
    return next;
  }

  /// Drops the sequences whose owning columns are gone, and forgets those that were dropped
  /// themselves.
  Catalog dropOrphans(Catalog catalog) {
    Set<Long> orphans = allOwned(change.before());
    orphans.removeAll(allOwned(catalog));
    return catalog
        .without(orphans)
        .mapColumns(
            column ->
                column.declared().ownedSequences().isEmpty()
                    ? column
                    : owning(column, owned(column).filter(catalog.definitions()::containsKey)));
  }

  private static Set<Long> allOwned(Catalog catalog) {
    return catalog.all(TableDefinition.class).stream()
        .flatMap(table -> table.columns().stream())
        .flatMap(SequenceEdits::owned)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
