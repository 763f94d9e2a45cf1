package meridian.admin;

import java.util.List;

/// What a member needs to approve a configuration, and who has approved what.
///
/// @param federation the hash of the first configuration
/// @param approved the last approved configuration, in Base64
/// @param highestMember the highest number that an organization has had
public record FederationApprovals(
    String federation, String approved, int highestMember, List<Pending> pending) {
  /// @param proposal the hash of what the member has last approved
  public record Pending(String member, String proposal) {}
}
