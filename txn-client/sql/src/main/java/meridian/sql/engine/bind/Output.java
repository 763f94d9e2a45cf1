package meridian.sql.engine.bind;

import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;

/// A named column of a query or of an item in FROM.
public record Output(String name, Scalar value) {
  Field field() {
    return field(Field.Origin.NONE);
  }

  Field field(Field.Origin origin) {
    return new Field(
        name, value.type(), value.modifier(), Derivation.of(value).collation(), origin);
  }
}
