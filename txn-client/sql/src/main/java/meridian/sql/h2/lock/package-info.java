/// Decides which rows a statement locks, and acquires those locks through [RowLocker].
package meridian.sql.h2.lock;
