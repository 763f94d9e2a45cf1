/// The HTTP API of a node: health, metrics and administration.
@org.jspecify.annotations.NullMarked
package meridian.http;
