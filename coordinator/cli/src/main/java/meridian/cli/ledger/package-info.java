/// The `meridian ledger` commands.
@org.jspecify.annotations.NullMarked
package meridian.cli.ledger;
