package meridian.admin;

import java.util.Optional;

/// The state of a node's gateway process. It does not affect the node's own health.
///
/// @param running whether the gateway is listening
/// @param lastExit the exit code and last output of the previous process
public record GatewayStatus(
    boolean running, Optional<Long> pid, long restarts, Optional<String> lastExit) {}
