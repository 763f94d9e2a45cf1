/// PostgreSQL's advanced regular expressions. The entry class is [Regex].
///
///     pattern → Parser → Node → Part (who captures what) → Automaton (what matches where)
///
/// No library has these rules. `java.util.regex` takes the first alternative instead of the longest
/// match, and can need exponential time. RE2/J has neither lookaround, back references, nor word
/// boundaries outside ASCII, and its groups capture other parts of a longest match.
///
/// Here, lazily built deterministic automata find a match in time that is linear in the text. Only
/// then is the match divided among the groups. Back references need a search, which is bounded.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.regex;
