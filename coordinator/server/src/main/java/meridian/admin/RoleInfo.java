package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// A role and the rights granted to it.
public record RoleInfo(
    String name,
    List<String> read,
    List<String> write,
    @JsonProperty("admin-of") List<String> adminOf) {}
