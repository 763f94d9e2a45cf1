/// The server's side of backups: which rows of the directory they hold, and how those are restored.
@org.jspecify.annotations.NullMarked
package meridian.metadata;
