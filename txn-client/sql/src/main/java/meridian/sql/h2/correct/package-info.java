/// Corrects H2 where its values, plans or listings would differ from PostgreSQL's, or could not be
/// cancelled. Each class handles one case, and none knows the store. The parent package applies
/// them, mostly from `PlanCorrector`. Start at [TextCoercion].
///
/// **Internal**: not part of the public API.
package meridian.sql.h2.correct;
