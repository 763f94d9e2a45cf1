/// The web console: its static files, its protection against other web pages, and its data access.
package meridian.console;
