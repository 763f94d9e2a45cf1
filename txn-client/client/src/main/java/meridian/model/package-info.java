/// Provides the basic value types: keys, values, timestamps, identifiers and transaction outcomes.
/// This package uses no clocks, threads, sockets or files.
///
/// Types whose description begins with "Internal:" are not intended for applications.
package meridian.model;
