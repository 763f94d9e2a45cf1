/// What SQL sessions share outside tables: [AdvisoryLocks], which are the store's leased locks;
/// each [Notification], which is an expiring key that listeners watch; and the reserved values of
/// [SharedSequences].
///
/// **Internal**: not part of the public API.
package meridian.sql.coordination;
