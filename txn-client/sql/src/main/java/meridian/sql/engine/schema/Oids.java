package meridian.sql.engine.schema;

import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Temporary;

/// The numbers by which PostgreSQL's catalogs identify a user's objects. Each definition has a
/// block of them, for itself and for its parts.
public final class Oids {
  public static final int FIRST = 16_384;
  public static final int PER_DEFINITION = 1_024;

  /// The offset in its block of a relation's row type, which its array type follows.
  private static final int ROW_TYPE = 510;

  /// The first block of the temporary definitions.
  private static final int TEMPORARY_BLOCK = 2_000_000;

  private Oids() {}

  public static int of(Definition definition) {
    long number = definition.number();
    DatabaseId database = DatabaseId.of(number);
    long block =
        Temporary.has(number)
            ? TEMPORARY_BLOCK + number - Temporary.first(database)
            : number - database.base();
    return (int) (FIRST + block * PER_DEFINITION);
  }

  /// Returns the oid of an enum, a domain or a relation's row type. That of its array is one more.
  public static int ofType(Definition definition) {
    return of(definition) + (definition instanceof Definition.UserType ? 0 : ROW_TYPE);
  }

  /// Whether an oid is that of a type which CREATE TYPE or DOMAIN has made.
  static boolean isOfUserType(int oid) {
    return oid >= FIRST && (oid - FIRST) % PER_DEFINITION == 0;
  }

  /// Returns the oid of the relation whose rows have a type.
  public static int ofRelation(int rowType) {
    return rowType - ROW_TYPE;
  }

  /// Returns the definition whose block has an oid.
  public static Optional<Definition> owner(Catalog stored, int oid) {
    long offset = Integer.toUnsignedLong(oid) - FIRST;
    long block = offset / PER_DEFINITION;
    return offset < 0
        ? Optional.empty()
        : Optional.ofNullable(stored.definitions().get(stored.database().base() + block))
            .or(
                () ->
                    Optional.ofNullable(
                        Temporary.in(stored)
                            .get(Temporary.first(stored.database()) + block - TEMPORARY_BLOCK)));
  }
}
