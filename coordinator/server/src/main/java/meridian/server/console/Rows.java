package meridian.server.console;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import meridian.admin.ResponseFormat;
import org.jspecify.annotations.Nullable;

/// The result of a query.
///
/// @param rows the values as PostgreSQL prints them, or null for NULL
/// @param isTruncated whether more rows exist
public record Rows(
    List<String> columns,
    @JsonSetter(contentNulls = Nulls.SET) List<List<@Nullable String>> rows,
    boolean isTruncated) {
  static final ResponseFormat<Rows> FORMAT = ResponseFormat.compact(Rows.class);

  private static final int CELL_CHARS_MAX = 500;

  static String cell(String text) {
    int length = text.codePointCount(0, text.length());
    return length <= CELL_CHARS_MAX
        ? text
        : "%s… (%d characters)"
            .formatted(text.substring(0, text.offsetByCodePoints(0, CELL_CHARS_MAX)), length);
  }
}
