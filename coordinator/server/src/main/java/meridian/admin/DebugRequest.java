package meridian.admin;

import java.util.Optional;

/// Asks for a node's diagnostic files.
///
/// @param node another server to fetch them from
public record DebugRequest(Optional<String> node) implements Request {}
