package meridian.sql.engine.catalog;

import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.Query;

/// A stored query.
///
/// @param rowType the name of the view, and its columns
/// @param scope resolves the names in the query
public record View(String schema, RecordType rowType, Query query, Catalog scope) {}
