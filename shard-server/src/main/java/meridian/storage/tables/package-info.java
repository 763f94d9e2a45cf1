/// Stores each shard's state in immutable, sorted, checksummed files. [TableStore] is the entry
/// class.
///
/// ```
/// catalog root -> record -> run -> slice -> table: index blocks -> data blocks
/// ```
///
/// Each level holds the checksum of the next, so every byte is verified from one root (rule M28). A
/// flush writes a [Table], a [Merge] combines several, and the [Catalog] commits either. Readers
/// see one immutable [ShardView]. The [GarbageSurvey] bounds the space that dead rows take. Pure:
/// no clock, thread, socket or file.
package meridian.storage.tables;
