/// Aligned text tables, for all commands.
@org.jspecify.annotations.NullMarked
package meridian.table;
