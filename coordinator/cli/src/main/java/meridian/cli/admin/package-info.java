/// The commands `admin` and `init-users`, which are clients of the admin API.
@org.jspecify.annotations.NullMarked
package meridian.cli.admin;
