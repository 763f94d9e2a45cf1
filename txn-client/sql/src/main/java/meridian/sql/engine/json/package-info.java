/// The types `json`, whose value is a [JsonText] that keeps its spelling, and `jsonb`, whose value
/// is a normalized [Jsonb] tree. Both are a [Json], so most functions are written once.
///
/// [JsonReader] is the only parser. [ToJson] and [FromJson] convert from and to other types.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.json;
