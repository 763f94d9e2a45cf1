/// The client API for applications. The entry point is [Meridian#connect(String)]:
///
/// ```java
/// try (Database db = Meridian.connect("meridian://localhost:7101")) {
///   db.transact(tx -> {
///     long balance = tx.add(Key.utf8("alice"), -10);
///     if (balance < 0) {
///       throw new IllegalStateException("alice is short of " + -balance);
///     }
///     return tx.add(Key.utf8("bob"), 10);
///   });
/// }
/// ```
///
/// **A transaction body may run more than once.** An attempt that conflicts is discarded, so the
/// body must have no side effects outside its transaction and must carry no state between attempts.
/// Its reads are known to be consistent only once it commits; see [Transaction].
///
/// The API also provides:
/// - single operations: [Database#get], `put`, `add` and `compareAndSet`, and the asynchronous
///   `getAsync` and `putAsync`;
/// - blind or conditional writes: [Batch];
/// - read-only transactions with a choice of consistency and latency: [Database#read] with
///   [ReadOptions];
/// - range reads as a list, pages or a stream: [RangeScan];
/// - long-lived consistent views: [Snapshot];
/// - transactions with explicit commit and rollback: [Database#begin()].
///
/// Use [meridian.model.Key#tuple] to create composite keys.
///
/// Failures are reported as one of three exceptions:
/// - [RetriableException]: the transaction had no effect, and a retry may succeed;
/// - [PermanentException]: the transaction had no effect, and a retry cannot succeed;
/// - [UnknownOutcomeException]: the transaction may or may not have committed. Pass the exception's
///   *outcome token* to [Database#outcome(String)] to find out.
///
/// A *session token*, returned by [Database#sessionToken], is unrelated: it captures what a session
/// has observed, so that another session can continue from that point.
///
/// Types and members marked "Internal:" serve Meridian's own components and are not intended for
/// applications.
@org.jspecify.annotations.NullMarked
package meridian.client;
