/// Checks, dumps and decodes stored tables outside any statement.
package meridian.sql.h2.snapshot;
