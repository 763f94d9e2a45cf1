/// File operations that servers and tools share: [AtomicFile] replaces a file, [DirectorySync]
/// makes names durable, [PrivateFiles] creates everything that holds values or secrets, and
/// [FileTrees] deletes a directory. Internal: not part of the client API.
package meridian.files;
