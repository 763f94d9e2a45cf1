/// The values of the date and time types, with their arithmetic and their text forms.
///
/// [DateTimeParser] and [IntervalParser] are the input functions, and [TimeText] and
/// [IntervalStyle] the output functions. [Template] is a pattern of `to_char` and `to_timestamp`.
/// [Zones] resolves the names of time zones, whose rules are those of `java.time`.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.time;
