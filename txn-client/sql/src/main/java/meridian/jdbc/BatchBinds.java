package meridian.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.session.Format;
import meridian.sql.protocol.FrontendMessage;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.ParameterList;
import org.postgresql.core.Query;
import org.postgresql.util.StreamWrapper;

/// Predicts the Bind messages that pgjdbc will send for the entries of a batch.
final class BatchBinds {
  private final Query[] queries;
  private final @Nullable ParameterList[] values;

  /// The types that the application has set. pgjdbc fills in the open ones as it sends each entry.
  private final List<int[]> types;

  BatchBinds(Query[] queries, @Nullable ParameterList[] values) {
    this.queries = queries;
    this.values = values;
    this.types =
        Arrays.stream(values)
            .map(entry -> entry == null ? new int[0] : entry.getTypeOIDs().clone())
            .toList();
  }

  /// Returns those of the entries that follow one, as long as they have its statement and types.
  @SuppressWarnings("ReferenceEquality") // The entries of a prepared batch share one query.
  Stream<FrontendMessage.Bind> after(int current) {
    return IntStream.range(current + 1, queries.length)
        .takeWhile(i -> queries[i] == queries[current] && values[i] != null)
        .mapToObj(i -> bind(i, types.get(current)))
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow);
  }

  /// Returns empty if the entry needs another statement, or has a value that can be read only once.
  private Optional<FrontendMessage.Bind> bind(int entry, int[] wanted) {
    var formats = new ArrayList<Format>();
    var encoded = new ArrayList<byte @Nullable []>();
    for (Object value : requireNonNull(values[entry]).getValues()) {
      int position = encoded.size();
      boolean isNull = value != null && value.getClass() == Object.class; // pgjdbc's marker
      if (!isNull && types.get(entry)[position] != wanted[position]) {
        return Optional.empty();
      }
      formats.add(value instanceof String ? Format.TEXT : Format.BINARY);
      switch (value) {
        case String text -> encoded.add(text.getBytes(UTF_8));
        case byte[] bytes -> encoded.add(bytes);
        case StreamWrapper data when data.getBytes() != null ->
            encoded.add(
                Arrays.copyOfRange(
                    data.getBytes(), data.getOffset(), data.getOffset() + data.getLength()));
        case Object _ when isNull -> encoded.add(null);
        case null, default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new FrontendMessage.Bind("", "", formats, encoded, List.of()));
  }
}
