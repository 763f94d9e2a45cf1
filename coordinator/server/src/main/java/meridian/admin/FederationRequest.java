package meridian.admin;

/// The requests to a server of a federation.
public sealed interface FederationRequest extends Request {
  /// Asks for another leader of a shard.
  record Depose(int shard) implements FederationRequest {}

  /// Asks for the blocks of a shard from a height on.
  record Blocks(int shard, long from) implements FederationRequest {}

  /// Records the hash of a file, in hexadecimal.
  record Note(String sha256) implements FederationRequest {}

  /// Submits a member's signed approval of a configuration, in Base64.
  record Approve(String approval) implements FederationRequest {}
}
