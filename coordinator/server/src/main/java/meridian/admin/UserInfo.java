package meridian.admin;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// A user and the rights granted to it.
public record UserInfo(
    String name,
    List<String> read,
    List<String> write,
    @JsonProperty("admin-of") List<String> adminOf,
    boolean admin,
    List<String> roles) {}
