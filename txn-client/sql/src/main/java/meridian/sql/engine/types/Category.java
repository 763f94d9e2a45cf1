package meridian.sql.engine.types;

/// A group of related types, within which PostgreSQL looks for a common type.
public enum Category {
  ARRAY('A'),
  BOOLEAN('B'),
  COMPOSITE('C'),
  DATETIME('D'),
  ENUM('E'),
  GEOMETRIC('G'),
  NETWORK('I'),
  NUMERIC('N'),
  PSEUDO('P'),
  RANGE('R'),
  STRING('S'),
  TIMESPAN('T'),
  USER('U'),
  BIT_STRING('V'),
  UNKNOWN('X'),
  INTERNAL('Z');

  private final char code;

  Category(char code) {
    this.code = code;
  }

  /// The letter in `pg_type.typcategory`.
  public char code() {
    return code;
  }
}
