/// The HTTP client of the admin API, for commands and for other servers.
package meridian.admin.client;
