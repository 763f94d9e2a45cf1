package meridian.sql.engine.types;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The types `int2vector` and `oidvector` of the system catalogs: arrays whose subscripts start at
/// 0, and whose text form separates the elements by spaces.
public final class VectorType extends ArrayType {
  public static final VectorType INT2VECTOR =
      new VectorType(22, 1006, "int2vector", IntegerType.INT2);
  public static final VectorType OIDVECTOR = new VectorType(30, 1013, "oidvector", OidType.OID);

  private VectorType(int oid, int arrayOid, String name, Type<?> element) {
    super(new Identity(oid, arrayOid, name, name, Category.ARRAY, false), element);
  }

  public static ArrayValue of(List<?> elements) {
    return new ArrayValue(
        List.of(new ArrayValue.Dimension(0, elements.size())), new ArrayList<>(elements));
  }

  @Override
  public ArrayValue parse(String text, int modifier, Context context) {
    return of(
        Stream.of(text.split("\\s+"))
            .filter(item -> !item.isEmpty())
            .map(item -> element().parse(item, context))
            .toList());
  }

  @Override
  public String format(ArrayValue value, Context context) {
    return value.elements().stream()
        .map(item -> element().format(requireNonNull(item), context))
        .collect(Collectors.joining(" "));
  }
}
