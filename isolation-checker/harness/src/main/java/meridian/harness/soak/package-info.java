/// `meridian soak`: hours of steady work on a cluster that stays broken, and what grew meanwhile.
///
/// **Internal**: not part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.harness.soak;
