package meridian.sql.lower;

import java.util.List;
import java.util.stream.Stream;

/// A bound item of a FROM clause.
///
/// @param conditions what the enclosing join or query must require, to pass arguments to operators
public record Relation(Sql sql, List<Field> fields, List<Sql> conditions) {
  public Relation(Sql sql, List<Field> fields) {
    this(sql, fields, List.of());
  }

  public Relation with(List<Field> others) {
    return new Relation(sql, others, conditions);
  }

  public Relation where(Sql condition) {
    return new Relation(
        sql, fields, Stream.concat(conditions.stream(), Stream.of(condition)).toList());
  }

  public BoundQuery select(List<Field> outputs) {
    return new BoundQuery.Select(
        outputs, Sql.of(" FROM ##", sql, Sql.clause("WHERE", " AND ", conditions)));
  }

  public BoundQuery selectAll() {
    return select(fields);
  }
}
