/// Turns stored definitions into what the engine binds against, which is a [BoundCatalog].
///
/// The [Normalizer] gives a user's expression or query its stored form, and the [Printer] turns
/// that back into a text for users.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.schema;
