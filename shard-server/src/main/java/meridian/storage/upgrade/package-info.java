/// Migrates the stores of earlier releases at their first start. No other package reads an old
/// format. Each migration can be repeated after a crash at any step. [LogUpgrade] converts the log,
/// and [Conversion] the state.
package meridian.storage.upgrade;
