package meridian.admin;

import java.util.Optional;

/// Whether a node can serve requests.
///
/// @param whyCutOff present if it reaches a majority of no shard
public record Serving(Optional<String> whyCutOff) {}
