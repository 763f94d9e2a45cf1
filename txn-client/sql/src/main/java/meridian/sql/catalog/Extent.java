package meridian.sql.catalog;

import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// How much of the stored schema a [Catalog] holds: all of it, or every definition that the
/// [CatalogIndex] lists under some terms. A name among those terms that the catalog lacks does not
/// exist.
///
/// @param terms empty if the extent is whole
public record Extent(boolean isWhole, Set<String> terms) {
  public static final Extent WHOLE = new Extent(true, Set.of());

  /// The term of the definitions that every session needs, such as schemas and types.
  static final String COMMON_TERM = "";

  /// What a new session loads.
  public static final Extent COMMON = new Extent(false, Set.of(COMMON_TERM));

  /// Keeps a term within the size of a key. Names that differ only later share a term.
  private static final int TERM_CHARACTERS_MAX = 256;

  public Extent {
    terms = Set.copyOf(terms);
  }

  /// Returns the extent in which stored names can be looked up, in any letter case.
  public static Extent ofNames(Collection<String> stored) {
    return new Extent(false, stored.stream().map(Extent::term).collect(Collectors.toSet()));
  }

  /// Returns the extent of some definitions, and of those that refer to them.
  public static Extent ofNumbers(Collection<Long> numbers) {
    return new Extent(false, numbers.stream().map(Extent::term).collect(Collectors.toSet()));
  }

  static String term(long number) {
    return "#" + number;
  }

  /// Names that differ only in letter case have the same term, whether their characters are
  /// compared singly or as whole texts in upper case.
  static String term(String name) {
    var folded = new StringBuilder();
    name.toUpperCase(Locale.ROOT)
        .codePoints()
        .map(one -> Character.getType(one) == Character.SURROGATE ? '?' : one)
        .forEach(one -> folded.appendCodePoint(Character.toLowerCase(one)));
    String term = folded.toString().toUpperCase(Locale.ROOT);
    return term.codePointCount(0, term.length()) <= TERM_CHARACTERS_MAX
        ? term
        : term.substring(0, term.offsetByCodePoints(0, TERM_CHARACTERS_MAX));
  }

  public boolean covers(Extent other) {
    return isWhole || (!other.isWhole && terms.containsAll(other.terms));
  }

  public Extent plus(Extent other) {
    if (isWhole || other.isWhole) {
      return WHOLE;
    }
    var both = new HashSet<>(terms);
    both.addAll(other.terms);
    return new Extent(false, both);
  }
}
