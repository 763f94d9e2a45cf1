package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;

/// What the user has declared about a column, beyond what H2 keeps.
///
/// @param type the type as written through a gateway, such as `varchar` or `bigserial`; `[]` if a
///   query gives an array of enums; otherwise empty
/// @param enumType the stored name of the enum to which its values, or their elements, belong
/// @param ownedSequences the numbers of the sequences that are dropped with it (OWNED BY)
public record ColumnDeclaration(String type, Optional<String> enumType, List<Long> ownedSequences) {
  public static final ColumnDeclaration NONE =
      new ColumnDeclaration("", Optional.empty(), List.of());

  public ColumnDeclaration {
    ownedSequences = List.copyOf(ownedSequences);
  }

  public boolean isSerial() {
    return enumType.isEmpty() && type.matches("(small|big)?serial[248]?");
  }

  public ColumnDeclaration typed(String written, Optional<String> enumName) {
    return new ColumnDeclaration(written, enumName, ownedSequences);
  }

  public ColumnDeclaration owning(List<Long> sequences) {
    return new ColumnDeclaration(type, enumType, sequences);
  }
}
