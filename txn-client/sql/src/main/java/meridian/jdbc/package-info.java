/// The JDBC driver for `jdbc:meridian://host:port,...`, which runs SQL in the application.
///
/// It is PostgreSQL's driver, pgjdbc, connected to a `meridian.sql.protocol.Backend` in the same
/// process. The backend runs on the thread that waits for its answer.
///
///     application → proxies → pgjdbc → Executor → pgjdbc's protocol → MemorySocket → backend
///
/// [MeridianDriver] opens connections, which share one client per address. The proxies and the
/// [Executor] add what pgjdbc lacks, such as atomic batches and streaming outside a transaction.
package meridian.jdbc;
