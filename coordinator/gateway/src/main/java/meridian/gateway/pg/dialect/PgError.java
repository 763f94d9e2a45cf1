package meridian.gateway.pg.dialect;

import java.util.Map;

/// An error in PostgreSQL's words.
///
/// @param fields the optional fields by their codes in the protocol, such as `n` for a constraint

public record PgError(String state, String message, Map<Character, String> fields) {}
