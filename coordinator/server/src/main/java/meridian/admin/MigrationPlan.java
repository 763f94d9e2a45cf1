package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;

/// A planned split or merge.
///
/// @param number the map's count of migrations once this one has ended
public record MigrationPlan(String planned, @JsonProperty("cessions") int number) {
  /// The value of `planned` if no migration is needed. It must not change, because the command-line
  /// tools of published releases compare this exact text.
  public static final String NOTHING = "there is nothing to do";
}
