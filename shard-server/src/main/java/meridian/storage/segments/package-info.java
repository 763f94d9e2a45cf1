/// The log of a node in preallocated, recycled segment files. Pure: [LogFiles] is the only way to
/// the disk. The format is described in `docs/internals/log-format.md`.
package meridian.storage.segments;
