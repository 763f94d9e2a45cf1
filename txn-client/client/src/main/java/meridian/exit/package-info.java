/// The exit codes of the commands. Internal: not part of the client API.
@org.jspecify.annotations.NullMarked
package meridian.exit;
