package meridian.revision;

/// The result of a body, and the revision for the header of its response.
///
/// @param revision that of the commit if `hasWritten`; otherwise that of the snapshot that was read
public record AtRevision<T>(long revision, T value, boolean hasWritten) {}
