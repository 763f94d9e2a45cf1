/// Reads CSV as people and spreadsheets write it, for `meridian import` and the SQL shell.
/// [CsvReader] is the entry point: it decodes the file, skips titles above the header, infers the
/// separator, and returns records with their line numbers.
package meridian.backup.csv;
