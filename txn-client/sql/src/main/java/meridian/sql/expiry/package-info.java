/// Deletes the rows whose time in the column of an expiry policy has passed. Any process with SQL
/// sessions takes part, through [RowExpiry].
package meridian.sql.expiry;
