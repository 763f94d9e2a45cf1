/// Fills new indexes and columns from the stored rows, in many transactions.
package meridian.sql.h2.backfill;
