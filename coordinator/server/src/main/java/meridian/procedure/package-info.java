/// Procedures that a cluster keeps: rows among the directory's keys, and a coordinator's cache of
/// them.
@org.jspecify.annotations.NullMarked
package meridian.procedure;
