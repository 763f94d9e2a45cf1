/// Who the users of a cluster are, and whether somebody is one: rows among the cluster's own keys,
/// passwords, and those who have logged in.
@org.jspecify.annotations.NullMarked
package meridian.login;
