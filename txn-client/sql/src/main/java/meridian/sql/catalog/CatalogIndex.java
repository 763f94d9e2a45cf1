package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.codec.TupleWriter;

/// Lists the definitions of a large catalog by their [terms][DefinitionTerms], so that a session
/// can load only those that it uses, and those connected to them.
///
/// Small catalogs, very large changes and recoveries leave the index behind. So it carries the
/// catalog version for which it is complete, and at any other version sessions load everything. The
/// next schema change completes it again. A surplus entry only costs a read.
public final class CatalogIndex {
  /// The most definitions for which loading all at once is cheaper than a request for each table.
  public static final int SMALL_CATALOG = 128;

  /// The most terms that a session tracks, and would have to read again after a schema change.
  private static final int TERMS_MAX = 20_000;

  /// The most entries that a schema change writes, so that the index never makes it too large.
  private static final int WRITES_MAX = Limits.TXN_KEYS_MAX / 2;

  private CatalogIndex() {}

  /// Reads a catalog that covers an extent.
  public static Catalog read(ReadTransaction tx, DatabaseId database, Extent wanted) {
    return extend(tx, database.emptyCatalog().covering(new Extent(false, Set.of())), wanted);
  }

  /// Reads a catalog that covers another extent too. If the stored version is still that of
  /// `known`, only the difference is read.
  public static Catalog extend(ReadTransaction tx, Catalog known, Extent more) {
    DatabaseId database = known.database();
    Key versionKey = SqlKeyLayout.version(database);
    Extent wanted = known.extent().plus(more).plus(Extent.COMMON);
    if (wanted.isWhole() || wanted.terms().size() > TERMS_MAX) {
      return database.catalog(tx);
    }
    var first =
        new ArrayList<>(
            List.of(Wanted.key(versionKey), Wanted.key(SqlKeyLayout.indexedVersion(database))));
    first.addAll(lookups(database, without(wanted.terms(), known.extent().terms())));
    tx.readAhead(first);
    Optional<Value> stored = tx.get(versionKey);
    if (stored.isEmpty() || !isComplete(tx, database, Catalog.version(stored.get()))) {
      return database.catalog(tx);
    }
    Catalog start =
        Catalog.version(stored.get()) == known.version()
            ? known
            : Catalog.decodeOf(database, Map.of(versionKey, stored.get()))
                .covering(new Extent(false, Set.of()));
    return closure(tx, start, wanted.terms());
  }

  private static boolean isComplete(ReadTransaction tx, DatabaseId database, long version) {
    return tx.get(SqlKeyLayout.indexedVersion(database)).equals(Optional.of(mark(version)));
  }

  /// An index of release 0.5.0 has the bare version, and lacks the terms of format 5. So a catalog
  /// that is loaded in parts has no definition of an earlier format.
  private static Value mark(long version) {
    return Value.wrap(
        new TupleWriter().integer(version).integer(DefinitionCodec.FORMAT_LAST).toBytes());
  }

  /// Adds the definitions with some terms, and then those that share a term with them, and so on.
  private static Catalog closure(ReadTransaction tx, Catalog start, Set<String> wanted) {
    DatabaseId database = start.database();
    var definitions = new TreeMap<>(start.definitions());
    var covered = new HashSet<>(start.extent().terms());
    for (Set<String> next = without(wanted, covered); !next.isEmpty(); ) {
      covered.addAll(next);
      if (covered.size() > TERMS_MAX) {
        return database.catalog(tx);
      }
      List<Key> keys =
          without(listed(tx, database, next), definitions.keySet()).stream()
              .map(SqlKeyLayout::definition)
              .toList();
      var reached = new HashSet<String>();
      for (var row : tx.getAll(keys).entrySet()) {
        long number = SqlKeyLayout.number(database, row.getKey());
        Definition definition = DefinitionCodec.decode(number, row.getValue());
        var links = new DefinitionTerms(definition);
        if (links.isOpenEnded()) {
          return database.catalog(tx);
        }
        definitions.put(number, definition);
        reached.addAll(links.terms());
      }
      next = without(reached, covered);
    }
    return new Catalog(
        start.version(), start.numberLast(), definitions, new Extent(false, covered));
  }

  private static Set<Long> listed(ReadTransaction tx, DatabaseId database, Set<String> terms) {
    List<Wanted> lookups = lookups(database, terms);
    tx.readAhead(lookups);
    var numbers = new TreeSet<Long>();
    for (Wanted lookup : lookups) {
      tx.scan(lookup.range())
          .list()
          .forEach(row -> numbers.add(SqlKeyLayout.listed(database, row.key())));
    }
    numbers.removeIf(Catalog::isGuard);
    return numbers;
  }

  private static List<Wanted> lookups(DatabaseId database, Set<String> terms) {
    return terms.stream()
        .map(term -> new Wanted(SqlKeyLayout.listings(database, term), 0, false))
        .toList();
  }

  private static <T extends Comparable<T>> Set<T> without(Collection<T> all, Set<T> some) {
    return all.stream()
        .filter(one -> !some.contains(one))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns what a schema change must have seen for its result to be the same as in the whole
  /// catalog: the users of each name that it has chosen, and the relations that a new name may hide
  /// in a search path.
  public static Extent requiredBy(Catalog before, Catalog after) {
    // Any table may use a schema, a type, a function or a tablespace.
    if (!shared(before).equals(shared(after))) {
      return Extent.WHOLE;
    }
    var terms = new HashSet<String>();
    for (Definition one : after.definitions().values()) {
      Definition old = before.definitions().get(one.number());
      if (one.equals(old)) {
        continue;
      }
      var links = new DefinitionTerms(one);
      if (links.isOpenEnded()) {
        return Extent.WHOLE;
      }
      terms.addAll(links.terms());
      if (one instanceof Definition.Named named
          && !(old instanceof Definition.Named was && was.name().equals(named.name()))) {
        String name = before.qualified(named.name()).name();
        terms.add(Extent.term(name));
        for (Definition.Schema schema : before.all(Definition.Schema.class)) {
          terms.add(Extent.term(new QualifiedName(schema.name(), name).stored()));
        }
      }
    }
    return new Extent(false, terms);
  }

  private static List<Definition.Auxiliary> shared(Catalog catalog) {
    return catalog.all(Definition.Auxiliary.class).stream()
        .filter(one -> !(one instanceof Definition.Comment))
        .toList();
  }

  /// Updates the index for a change whose definitions the transaction has written.
  static void write(Transaction tx, Catalog before, Catalog after) {
    boolean isWhole = after.extent().isWhole();
    // A recovery may have lost any entry, and must not depend on the shard that holds the index.
    if (isWhole
        && (after.definitions().size() <= SMALL_CATALOG
            || after.isOfOtherEpoch(before)
            || !after.former().isEmpty())) {
      return;
    }
    boolean wasComplete = isComplete(tx, after.database(), before.version());
    if (!wasComplete && !(isWhole && Catalog.hasDistinctNames(tx, after.database()))) {
      return;
    }
    Set<Key> old = entries(before, after);
    Set<Key> now = entries(after, wasComplete ? before : Catalog.EMPTY);
    Set<Key> added = wasComplete ? without(now, old) : now;
    Set<Key> removed = without(old, now);
    if (added.size() + removed.size() <= WRITES_MAX) {
      added.forEach(key -> tx.put(key, Value.EMPTY));
      removed.forEach(tx::delete);
      tx.put(SqlKeyLayout.indexedVersion(after.database()), mark(after.version()));
    }
  }

  /// Returns the entries of the definitions in which a catalog differs from another.
  private static Set<Key> entries(Catalog catalog, Catalog other) {
    var keys = new TreeSet<Key>();
    for (Definition one : catalog.definitions().values()) {
      if (!one.equals(other.definitions().get(one.number()))) {
        new DefinitionTerms(one)
            .terms()
            .forEach(term -> keys.add(SqlKeyLayout.listing(term, one.number())));
      }
    }
    return keys;
  }
}
