/// Parses and validates configuration. Flags override `MERIDIAN_*` variables, which override the
/// node's file.
@org.jspecify.annotations.NullMarked
package meridian.config;
