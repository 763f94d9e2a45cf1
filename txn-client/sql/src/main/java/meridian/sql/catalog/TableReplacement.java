package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.SqlSpace;

/// A table that TRUNCATE or ALTER TABLE has given a new number, and so a new key prefix. To move
/// the table's grants to the new prefix, the client sends an access-change request with [#name] in
/// place of a user name. Servers recognize this special name, and move all grants on the table.
///
/// @param to the new number
/// @param sequences the numbers of the sequences that a grant on the table covers
public record TableReplacement(long from, long to, List<Long> sequences) {
  private static final String NUMBER = "[1-9]\\d{0,17}";
  private static final Pattern NAME =
      Pattern.compile(SqlSpace.GRANT_MOVE + "(N) to (N)((?: N){0,100})".replace("N", NUMBER));

  public TableReplacement {
    sequences = List.copyOf(sequences);
  }

  public String name() {
    return SqlSpace.GRANT_MOVE
        + from
        + " to "
        + to
        + sequences.stream().map(number -> " " + number).collect(Collectors.joining());
  }

  public static Optional<TableReplacement> named(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new TableReplacement(
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Stream.of(parts.group(3).split(" ")).skip(1).map(Long::valueOf).toList()));
  }

  /// Returns the prefixes whose grants are revoked, starting with the prefix of the rows.
  public List<Key> oldPrefixes() {
    return SqlKeyLayout.grantPrefixes(from, List.of());
  }

  /// Whether all the definitions that it names are in the database with this root prefix.
  public boolean isWithin(Key root) {
    return Stream.concat(Stream.of(from, to), sequences.stream())
        .allMatch(number -> SqlKeyLayout.root(DatabaseId.of(number)).equals(root));
  }

  /// The prefixes that a grant on the new table covers.
  public List<Key> newPrefixes() {
    return SqlKeyLayout.grantPrefixes(to, sequences);
  }
}
