package meridian.sql;

import meridian.sql.h2.ClassifiedStatement;
import meridian.sql.h2.StatementStats;

/// A planned statement.
///
/// @param work executes it in H2; may be called several times
/// @param cost collects the statistics of all its runs

record Job<T>(ClassifiedStatement plan, SqlSession.Work<T> work, StatementStats cost) {}
