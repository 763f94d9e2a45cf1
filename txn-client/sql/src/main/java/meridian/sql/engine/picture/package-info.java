/// The number formats of `to_char` and `to_number`, such as `FM9,990.00`. The entry class is
/// [Picture]. Separators, signs and the currency symbol are those of the C locale.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.picture;
