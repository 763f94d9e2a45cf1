/// The commands `server`, `coordinator` and `cert`.
@org.jspecify.annotations.NullMarked
package meridian.cli;
