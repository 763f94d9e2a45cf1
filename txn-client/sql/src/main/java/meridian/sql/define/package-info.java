/// Carries out the parts of schema changes that H2 lacks, as pure functions of the catalog.
///
/// Start at [DefinitionChange]. [Prerequisites] lists the statements that H2 runs before the
/// user's, and [AuxiliaryEdits], [SequenceEdits] and [RelationEdits] complete the catalog
/// afterwards. [CatalogNames] resolves names for the binder.
///
/// **Internal**: not part of the public API.
package meridian.sql.define;
