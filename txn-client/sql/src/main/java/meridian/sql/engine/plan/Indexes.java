package meridian.sql.engine.plan;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription.ComputedIndex;
import meridian.sql.engine.upgrade.kept.FormerKeys;

/// Chooses the indexes and the ranges of a scan.
public final class Indexes {
  /// How many conditions with OR are tried as the source of the ranges.
  private static final int DISJUNCTIONS_MAX = 4;

  private Indexes() {}

  /// Returns the scan that costs least, among whose rows are all that pass the conditions.
  static Scan choose(Scan scan, List<Scalar> conditions) {
    return options(scan, conditions).stream()
        .min(Comparator.comparingDouble(Estimates::cost))
        .orElseThrow();
  }

  /// Returns the scans of each usable index.
  static List<Scan> options(Scan scan, List<Scalar> conditions) {
    List<Restriction> common = Restriction.of(scan, conditions);
    List<List<List<Restriction>>> disjunctions =
        disjunctions(conditions)
            .map(
                or ->
                    or.operands().stream()
                        .map(
                            one ->
                                Relation.concat(
                                    Restriction.of(scan, Scalars.conjuncts(one)), common))
                        .toList())
            .toList();
    var options = new ArrayList<Scan>();
    for (Table.Index index :
        Relation.concat(scan.table().indexes(), List.copyOf(computed(scan).keySet()))) {
      if (predicate(scan, index).stream().allMatch(one -> Implications.follows(one, conditions))) {
        List<Scalar> keys = keys(scan, index);
        Optional<GinSearches> gin = GinSearches.of(scan, keys);
        if (gin.isPresent()) {
          gin.get()
              .searches(conditions)
              .ifPresent(found -> options.add(with(scan, new Access(index, found))));
          continue;
        }

        Access.Search whole = search(keys, common);
        options.add(with(scan, new Access(index, List.of(whole))));
        for (List<List<Restriction>> alternatives : disjunctions) {
          List<Access.Search> searches =
              alternatives.stream().map(one -> search(keys, one)).toList();
          if (!searches.contains(whole)) {
            options.add(with(scan, new Access(index, searches)));
          }
        }
      }
    }
    return options;
  }

  /// An equality also restricts the key of an upgraded index that has the former results.
  private static Access.Search search(List<Scalar> keys, List<Restriction> restrictions) {
    var all = new ArrayList<>(restrictions);
    for (Scalar key : keys) {
      for (Restriction one : key instanceof Scalar.Call ? restrictions : List.<Restriction>of()) {
        if (one.test() == Restriction.Test.EQUAL || one.test() == Restriction.Test.ANY) {
          FormerKeys.candidates(key, one.key(), one.value())
              .ifPresent(values -> all.add(new Restriction(key, Restriction.Test.ANY, values)));
        }
      }
    }
    return Restriction.search(keys, all);
  }

  /// Reads another index for some alternatives of an OR, if that costs less than the chosen scan.
  static Optional<Relation> union(Scan chosen, List<Scalar> conditions) {
    return conditions.stream().anyMatch(Scalars::hasSubquery)
        ? Optional.empty()
        : disjunctions(conditions)
            .flatMap(or -> union(chosen, or, conditions).stream())
            .filter(union -> Estimates.work(union) < Estimates.cost(chosen))
            .min(Comparator.comparingDouble(Estimates::work));
  }

  /// Each branch leaves out the rows of the earlier ones, so that no row has to be remembered.
  private static Optional<Relation> union(Scan scan, Scalar.Logical or, List<Scalar> conditions) {
    List<Scalar> others = conditions.stream().filter(one -> !one.equals(or)).toList();
    var searches = new LinkedHashMap<Table.Index, List<Access.Search>>();
    var alternatives = new HashMap<Table.Index, List<Scalar>>();
    for (Scalar one : or.operands()) {
      List<Scalar> own = Relation.concat(Scalars.conjuncts(one), others);
      Access access = choose(scan, own).access();
      if (access.isWhole() && !access.index().isPartial()) {
        return Optional.empty();
      }
      searches.computeIfAbsent(access.index(), _ -> new ArrayList<>()).addAll(access.searches());
      alternatives.computeIfAbsent(access.index(), _ -> new ArrayList<>()).add(one);
    }
    var branches = new ArrayList<Relation>();
    var rest = new ArrayList<>(others);
    searches.forEach(
        (index, ranges) -> {
          Scalar own = Scalars.or(requireNonNull(alternatives.get(index)));
          branches.add(
              Pushdown.filter(
                  with(scan, new Access(index, ranges)), Relation.concat(List.of(own), rest)));
          rest.add(Scalars.not(new Scalar.Call(Forms.IS_TRUE, BOOL, own)));
        });
    return branches.size() > 1
        ? Optional.of(new Relation.Append(scan.columns(), branches))
        : Optional.empty();
  }

  private static Stream<Scalar.Logical> disjunctions(List<Scalar> conditions) {
    return conditions.stream()
        .flatMap(one -> one instanceof Scalar.Logical or ? Stream.of(or) : Stream.empty())
        .limit(DISJUNCTIONS_MAX);
  }

  /// Returns the keys of an index, as expressions over a scan's columns.
  public static List<Scalar> keys(Scan scan, Table.Index index) {
    ComputedIndex terms = computed(scan).get(index);
    return terms != null
        ? Scalar.map(terms.keys(), key -> over(scan, key))
        : index.columns().stream().map(position -> column(scan, position)).toList();
  }

  /// Returns the conditions that a row must pass to be in an index.
  static List<Scalar> predicate(Scan scan, Table.Index index) {
    return Optional.ofNullable(computed(scan).get(index))
        .flatMap(ComputedIndex::predicate)
        .map(condition -> Scalars.conjuncts(over(scan, condition)))
        .orElse(List.of());
  }

  private static Map<Table.Index, ComputedIndex> computed(Scan scan) {
    return scan.table() instanceof ChangeableTable table ? table.computedIndexes() : Map.of();
  }

  /// Returns the place in the table of the column that a key is, or -1 for another expression.
  static int position(Scan scan, Scalar key) {
    int place = key instanceof Column column ? scan.columns().indexOf(column) : -1;
    return place < 0 ? -1 : scan.positions().get(place);
  }

  /// Returns the scan's column for a position, or else one that no query has.
  private static Scalar column(Scan scan, int position) {
    int place = scan.positions().indexOf(position);
    return place < 0
        ? new Column(-1 - position, scan.table().keyType(position), NO_MODIFIER)
        : scan.columns().get(place);
  }

  /// Rewrites an expression of an index to read the scan's columns.
  private static Scalar over(Scan scan, Scalar term) {
    return term instanceof Column column
        ? column(scan, column.id())
        : term.map(part -> over(scan, part));
  }

  static Scan with(Scan scan, Access access) {
    return new Scan(scan.table(), scan.columns(), scan.positions(), access);
  }
}
