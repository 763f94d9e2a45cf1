/// The temporary files to which a statement writes the rows that do not fit into its memory. The
/// engine sees only the port [TemporaryFiles], whose adapter is [EncryptedFiles].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.spill;
