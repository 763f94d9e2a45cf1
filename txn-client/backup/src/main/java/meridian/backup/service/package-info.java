/// Takes, verifies and prunes backups unattended.
///
/// Start with [BackupService]. While it holds the [OwnerLease], it adds generations to a series,
/// runs a [LogFollower] for each one whose log must grow, and then applies the [RetentionSweep].
package meridian.backup.service;
