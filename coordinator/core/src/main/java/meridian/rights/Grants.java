package meridian.rights;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.KeyText;
import meridian.rights.Users.BadChange;

/// The grants of one user or role.
public record Grants(NavigableSet<Grant> all) {
  public static final Grants NONE = of(List.of());

  public Grants {
    all = Collections.unmodifiableNavigableSet(new TreeSet<>(all));
  }

  public static Grants of(Collection<Grant> grants) {
    return new Grants(new TreeSet<>(grants));
  }

  /// The prefixes for which exactly this right was given.
  public List<Key> prefixes(Right right) {
    return all.stream().filter(grant -> grant.right() == right).map(Grant::prefix).toList();
  }

  Grants with(Collection<Grant> more) {
    return of(Stream.concat(all.stream(), more.stream()).toList());
  }

  Grants without(Collection<Key> prefixes) {
    return of(all.stream().filter(grant -> !prefixes.contains(grant.prefix())).toList());
  }

  /// Like [#without], for prefixes that an operator typed.
  ///
  /// @throws BadChange if a tuple has no grant, but a text that spells it has one. These are
  ///   different keys, so the right would silently remain
  Grants revoke(Collection<Key> prefixes) throws BadChange {
    Grants left = without(prefixes);
    for (Grant grant : left.all) {
      String text = new String(grant.prefix().unsafeBytes(), StandardCharsets.UTF_8);
      if (text.startsWith("(")
          && prefixes.stream().anyMatch(prefix -> !has(prefix) && KeyText.denotes(text, prefix))) {
        throw new BadChange(
            "nothing was revoked, because %s is a tuple, and the grant is on that text: revoke %s"
                .formatted(text, KeyText.format(grant.prefix())));
      }
    }
    return left;
  }

  private boolean has(Key prefix) {
    return all.stream().anyMatch(grant -> grant.prefix().equals(prefix));
  }

  /// Whether one grant, or several adjacent ones, cover a range.
  boolean cover(Right wanted, KeyRange keys) {
    if (keys.isEmpty()) {
      return all.stream().anyMatch(grant -> grant.right().includes(wanted));
    }
    Optional<Grant> grant = widest(wanted, keys.start());
    while (grant.isPresent() && !grant.get().reachesEndOf(keys)) {
      grant = KeyRange.prefix(grant.get().prefix()).end().flatMap(end -> widest(wanted, end));
    }
    return grant.isPresent();
  }

  /// Returns the grant with the shortest prefix of a key. Skips grants that cannot be prefixes of
  /// it, since this runs on the event loop for every key of every request.
  Optional<Grant> widest(Right wanted, Key start) {
    Optional<Grant> widest = Optional.empty();
    Grant next = all.floor(new Grant(Right.ADMIN, start));
    while (next != null) {
      if (!start.startsWith(next.prefix())) {
        int shared = Arrays.mismatch(start.unsafeBytes(), next.prefix().unsafeBytes());
        Key common = Key.wrap(Arrays.copyOf(start.unsafeBytes(), shared));
        next = all.floor(new Grant(Right.ADMIN, common));
      } else {
        widest = next.right().includes(wanted) ? Optional.of(next) : widest;
        next = all.lower(next);
      }
    }
    return widest;
  }
}
