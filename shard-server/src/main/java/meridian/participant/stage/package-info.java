/// A leader's side of stages, in which large transactions store their reads and writes before they
/// commit. [StageHandler] answers requests, [StageLeases] finds silent clients, and [BlockAdmitter]
/// decides when a block is logged. The package is pure.
package meridian.participant.stage;
