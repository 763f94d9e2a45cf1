/// `meridian federation` and its subcommands.
package meridian.cli.federation;
