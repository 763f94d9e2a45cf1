package meridian.sql.engine.bind;

import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;

/// A named column of a query or of an item in FROM.
public record Output(String name, Scalar value) {
  Field field() {
    return new Field(name, value.type(), value.modifier());
  }
}
