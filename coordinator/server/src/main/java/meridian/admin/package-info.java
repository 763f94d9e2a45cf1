/// The contract of the HTTP API: its route table, requests, answers and errors.
@org.jspecify.annotations.NullMarked
package meridian.admin;
