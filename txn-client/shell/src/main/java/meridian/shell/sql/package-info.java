/// The SQL shell, `meridian sql`, whose entry class is [SqlCommand]. [SqlScriptRunner] splits input
/// into statements and meta-commands, [SqlShell] runs them over JDBC, and a [QueryOutput] prints
/// the results. A [DumpDialect] translates PostgreSQL or SQLite dumps, and [CsvTableImporter] loads
/// CSV files. It shares little with the key-value shell except the printers, cluster commands and
/// exit codes.
package meridian.shell.sql;
