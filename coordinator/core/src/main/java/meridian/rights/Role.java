package meridian.rights;

/// Grants under a name. Every user who has the role has them, and follows their changes.
public record Role(String name, Grants grants) {}
