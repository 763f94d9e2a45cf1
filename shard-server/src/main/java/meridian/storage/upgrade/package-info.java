/// Migrates the stores of earlier releases at their first start. No other package reads an old
/// format. Each migration can be repeated after a crash at any step. [LogFileConversion] converts
/// the log, and [StateFileConversion] the state. Both reach the disk through a [SourceFolder].
/// [TextFileUpgrade] adds checksums to the text files.
package meridian.storage.upgrade;
