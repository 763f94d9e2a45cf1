/// What users may do with keys: one place decides. Pure.
@org.jspecify.annotations.NullMarked
package meridian.rights;
