/// The data of PostgreSQL's COPY and its character encodings, which a gateway and the SQL shell
/// share. [CopyOptions] parses a statement's options, [CopyReader] splits data into rows, and
/// [CopyFormat] writes them. [ClientEncoding] converts between bytes and text.
///
/// **Internal**: not part of the public API.
package meridian.sql.copy;
