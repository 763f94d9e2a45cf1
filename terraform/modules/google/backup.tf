# The backup service. It writes to a disk, because it needs S3's conditional writes, and Cloud Storage has its own kind.

locals {
  backup_nodes    = { for name, node in local.machines : node.server => node if name == try(var.backup.machine, null) }
  backup_location = var.backup == null ? null : "/var/backups/meridian/${local.name}"

  backup_services = {
    for name, node in local.backup_nodes : name => {
      disk = "/dev/disk/by-id/google-backup"
      options = concat(
        ["--connect", var.topology.clients[node.region], "--to", local.backup_location],
        ["--every", var.backup.every, "--retain", var.backup.retain],
        var.topology.tls ? ["--tls", "/etc/meridian/certs/backup"] : [],
        var.backup.encrypt ? ["--key-file", "/etc/meridian/certs/backup.secret"] : [],
      )
    }
  }
}

resource "google_compute_disk" "backup" {
  count = length(local.backup_nodes)

  name   = "${local.prefix}-backup"
  zone   = local.zones[one(keys(local.backup_nodes))]
  type   = "pd-balanced"
  size   = var.backup.disk_gb
  labels = local.labels

  lifecycle {
    prevent_destroy = true
  }
}

# Snapshots survive the loss of the disk's zone.
resource "google_compute_resource_policy" "backup" {
  count = length(local.backup_nodes)

  name   = "${local.prefix}-backup"
  region = one(values(local.backup_nodes)).region

  snapshot_schedule_policy {
    schedule {
      hourly_schedule {
        hours_in_cycle = 1
        start_time     = "00:00"
      }
    }

    retention_policy {
      max_retention_days    = 7
      on_source_disk_delete = "KEEP_AUTO_SNAPSHOTS"
    }
  }
}

resource "google_compute_disk_resource_policy_attachment" "backup" {
  count = length(local.backup_nodes)

  name = google_compute_resource_policy.backup[0].name
  disk = google_compute_disk.backup[0].name
  zone = google_compute_disk.backup[0].zone
}
