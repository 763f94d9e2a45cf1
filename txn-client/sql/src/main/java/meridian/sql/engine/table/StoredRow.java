package meridian.sql.engine.table;

import meridian.model.Value;
import org.jspecify.annotations.Nullable;

/// A row as the store holds it.
///
/// @param suffix the end of its key, which is also the value of its index entries
/// @param values all its columns, including the hidden ones
public record StoredRow(Value suffix, Value bytes, @Nullable Object[] values) {}
