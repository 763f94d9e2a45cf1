package meridian.admin;

import java.util.List;

/// A role and the rights granted to it.
public record RoleInfo(
    String name,
    List<String> read,
    List<String> write,
    @WireName("admin-of") List<String> adminOf) {}
