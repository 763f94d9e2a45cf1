/// Serves the committed changes of key ranges from any replica (rules W1 to W11). Pure.
package meridian.changes;
