/// The SQL shell, `meridian sql`, whose entry class is [SqlCommand]. [SqlScriptRunner] splits input
/// into statements and meta-commands, [SqlShell] runs them in a session of the engine, and a
/// [QueryOutput] prints the results. [PostgresScript] and [SqliteDump] handle what is special about
/// dumps, and [CsvTableImporter] loads CSV files. It shares little with the key-value shell except
/// the printers, cluster commands and exit codes.
package meridian.shell.sql;
