# A machine for each node, in one private network with a part in each region.

locals {
  # As names of resources and in DNS.
  name    = trim(lower(replace(var.topology.name, "/[^A-Za-z0-9]+/", "-")), "-")
  prefix  = "meridian-${local.name}"
  labels  = merge(var.labels, { meridian = local.name })
  regions = var.topology.regions
  kept = jsonencode([
    var.topology.identity, { for name, node in var.topology.nodes : name => [node.zone, node.host, node.port, node.health_port] if !node.joins }
  ])
  places = { for name, node in local.nodes : name => jsonencode([node.zone, node.host]) }

  # Disks and certificates belong to a server. A machine keeps its name when another server takes its place.
  nodes    = { for name, node in var.topology.nodes : name => node if node.active }
  machines = { for name, node in local.nodes : coalesce(node.machine, name) => merge(node, { server = name }) }

  # Every region has a zone b.
  zones = { for name, node in local.nodes : name => node.zone == "" ? "${node.region}-b" : node.zone }

  # Each node's certificates and secrets, as files on this machine.
  certificates = merge([
    for name, node in local.nodes : {
      for file in concat(
        ["ca.crt", "node${node.id}.crt", "node${node.id}.key", "health.token"],
        var.topology.encrypt_storage ? ["storage${node.id}.secret"] : [],
        length(node.gateways) > 0 ? ["gateway${node.id}.crt", "gateway${node.id}.key"] : [],
        contains(keys(local.backup_nodes), name) ? ["backup.crt", "backup.key"] : [],
        contains(keys(local.backup_nodes), name) && try(var.backup.encrypt, false) ? ["backup.secret"] : [],
      ) : "${name}/${file}" => { node = name, file = file }
    } if var.topology.tls
  ]...)

  # Always an object, also before the first revocation: a machine fetches the files that it was created with.
  revocations = !var.topology.tls ? "" : fileexists("${var.certificates}/ca.crl") ? "${file("${var.certificates}/ca.crl")}\n" : "\n"
}

# ---- Network -------------------------------------------------------------------------------------

resource "google_compute_network" "cluster" {
  name                    = local.prefix
  auto_create_subnetworks = false
}

resource "google_compute_subnetwork" "region" {
  for_each = local.regions

  name          = local.prefix
  region        = each.key
  network       = google_compute_network.cluster.id
  ip_cidr_range = each.value.cidr
  # Machines have no address outside, and reach the bucket below nevertheless.
  private_ip_google_access = true
}

resource "google_compute_firewall" "node" {
  name          = local.prefix
  network       = google_compute_network.cluster.id
  source_ranges = concat([for region in local.regions : region.cidr], var.clients)
  target_tags   = [local.prefix]

  allow {
    protocol = "tcp"
    ports    = distinct(flatten([for node in local.nodes : [node.port, node.health_port, values(node.gateways)]]))
  }

  depends_on = [google_compute_instance.node] # running machines get the tag before the rule asks for it
}

# Identity-Aware Proxy connects from this range, and only for operators whom IAM authorizes.
resource "google_compute_firewall" "access" {
  count = var.operator_access ? 1 : 0

  name          = "${local.prefix}-access"
  network       = google_compute_network.cluster.id
  source_ranges = ["35.235.240.0/20"]
  target_tags   = [local.prefix]

  allow {
    protocol = "tcp"
    ports    = ["22"]
  }

  depends_on = [google_compute_instance.node]
}

# ---- What machines install -----------------------------------------------------------------------

# An account for each machine, so that none can read another's keys.
resource "google_service_account" "machine" {
  for_each = local.machines

  # At most 30 characters, and unique in the project even if two clusters' names differ only at the end.
  account_id   = "meridian-${substr(sha1(local.prefix), 0, 12)}-${each.key}"
  display_name = "Machine ${each.key} of the cluster ${var.topology.name}"
}

# Machines of release 0.5.0 share this account, and keep it until they are replaced.
removed {
  from = google_service_account.node

  lifecycle {
    destroy = false
  }
}

# Bucket names are global, and must not contain "google", as a cluster's name may.
resource "google_storage_bucket" "release" {
  name                        = "meridian-${sha1("${google_compute_network.cluster.project} ${local.prefix}")}"
  location                    = sort([for node in var.topology.nodes : node.region if !node.joins])[0]
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
  force_destroy               = true
  labels                      = local.labels

  lifecycle {
    # Either would replace the bucket. Machines keep its name, and Terraform would not notice that its objects are gone.
    ignore_changes = [name, location]
  }
}

resource "google_storage_bucket_object" "release" {
  name   = "meridian.tar.gz"
  bucket = google_storage_bucket.release.name
  source = var.release

  timeouts {
    create = "30m" # the default of 4 minutes is too short for a slow uplink
    update = "30m"
  }
}

resource "google_storage_bucket_object" "java" {
  name   = "java.tar.gz"
  bucket = google_storage_bucket.release.name
  source = var.java

  timeouts {
    create = "30m" # the default of 4 minutes is too short for a slow uplink
    update = "30m"
  }
}

# The state has their names and hashes, not what is in them.
resource "google_storage_bucket_object" "certificate" {
  for_each = local.certificates

  name   = each.key
  bucket = google_storage_bucket.release.name
  source = "${var.certificates}/${each.value.file}"

  lifecycle {
    precondition {
      condition     = fileexists("${var.certificates}/${each.value.file}")
      error_message = "${var.certificates} lacks ${each.value.file}: apply the module certificates first. In a directory of your own, create a .token or .secret file with `openssl rand -hex 32`."
    }
  }
}

resource "google_storage_bucket_object" "revocations" {
  count = var.topology.tls ? 1 : 0

  name    = "ca.crl"
  bucket  = google_storage_bucket.release.name
  content = local.revocations
  # The content is unknown during a plan that adds a certificate. Without this hash the provider then fails the apply
  # with "inconsistent final plan", after it has deleted a machine that is being replaced.
  source_md5hash = md5(local.revocations)
}

# For the account that the machine really has, so it is granted after the machine has started. The installation waits.
resource "google_storage_bucket_iam_member" "machine" {
  for_each = local.machines

  bucket = google_storage_bucket.release.name
  role   = "roles/storage.objectViewer"
  member = "serviceAccount:${google_compute_instance.node[each.key].service_account[0].email}"

  condition {
    title = "Objects of ${each.value.server}"
    expression = join(" || ", [
      for prefix in ["meridian.tar.gz", "java.tar.gz", "ca.crl", "${each.value.server}/"] :
      "resource.name.startsWith(\"projects/_/buckets/${google_storage_bucket.release.name}/objects/${prefix}\")"
    ])
  }
}

# ---- Nodes ---------------------------------------------------------------------------------------

# What the cluster was made with. Data directories remember its identity, and refuse to serve another. In another
# place a node would want another disk, and with another port nobody would be let in until it is replaced.
resource "terraform_data" "cluster" {
  input = local.kept

  lifecycle {
    ignore_changes = [input]
  }
}

data "google_compute_machine_types" "offered" {
  for_each = toset(values(local.zones))

  zone = each.key
  # Zones do not list custom types, such as n2-custom-4-8192: look for another of the family.
  filter = "name = \"${replace(replace(var.machine_type, "/^custom-/", "n1-custom-"), "/-custom-.*/", "-standard-2")}\""
}

# Where each server was created. A change would replace its machine with one that the cluster cannot find, or replace
# all machines of a region at once.
resource "terraform_data" "place" {
  for_each = local.places

  input = each.value

  lifecycle {
    ignore_changes = [input]
  }
}

# Changes when a machine gets another server, which needs another configuration.
resource "terraform_data" "server" {
  for_each = local.machines

  input = each.value.server
}

# A disk is encrypted, as all are here. It outlives its machine, and Terraform never deletes one: another
# zone, say, or a smaller size would want a new disk.
resource "google_compute_disk" "data" {
  for_each = local.nodes

  name   = "${local.prefix}-${each.key}-data" # the boot disk has the machine's name
  zone   = local.zones[each.key]
  type   = "pd-ssd"
  size   = var.disk_gb
  labels = local.labels

  lifecycle {
    prevent_destroy = true

    precondition {
      condition     = terraform_data.cluster.output == local.kept
      error_message = "A cluster's name, initial nodes, their zones and addresses, shards, replicas and encrypt_storage cannot be changed. To add nodes, give their numbers in the region: joins = [7]. Otherwise undo that change, or make another cluster."
    }
    precondition {
      condition     = terraform_data.place[each.key].output == local.places[each.key]
      error_message = "${each.key} must keep its zone and address, ${terraform_data.place[each.key].output}, but would get ${local.places[each.key]}. Undo that change: add numbers only at the end of joins, and leave retired nodes there."
    }
  }
}

data "google_compute_image" "linux" {
  # With cloud-init.
  project = "ubuntu-os-cloud"
  family  = "ubuntu-2404-lts-amd64"
}

# A command that fetches the objects of the bucket that follow it.
locals {
  fetch = ["sh", "-euc", <<-EOT
    identity=http://metadata.google.internal/computeMetadata/v1/instance/service-accounts/default/token
    token=$(curl -sSf -H "Metadata-Flavor: Google" "$identity" | sed 's/.*"access_token" *: *"\([^"]*\)".*/\1/')
    for object in "$@"; do
      curl -sSf -H "Authorization: Bearer $token" -o "$${object##*/}" "https://storage.googleapis.com/$0/$object"
    done
  EOT
  , google_storage_bucket.release.name]
}

module "machine" {
  source = "../machine"

  topology = { cluster_file = var.topology.cluster_file, nodes = local.nodes }
  backup   = local.backup_services
  create   = local.create
  disks    = { for name, node in local.nodes : name => "/dev/disk/by-id/google-data" }
  fetch    = { for name, node in local.nodes : name => concat(local.fetch, ["meridian.tar.gz", "java.tar.gz"]) }
  certificates = {
    for name, node in local.nodes : name =>
    concat(local.fetch, ["ca.crl"], [for object, of in local.certificates : object if of.node == name]) if var.topology.tls
  }
}

resource "google_compute_instance" "node" {
  for_each = local.machines

  name         = "${local.prefix}-${each.key}"
  zone         = local.zones[each.value.server]
  machine_type = var.machine_type
  labels       = local.labels
  tags         = [local.prefix]
  metadata     = { user-data = module.machine.user_data[each.value.server], enable-oslogin = "TRUE" }

  boot_disk {
    initialize_params {
      image = data.google_compute_image.linux.self_link
    }
  }

  attached_disk {
    source      = google_compute_disk.data[each.value.server].id
    device_name = "data"
  }

  dynamic "attached_disk" {
    for_each = contains(keys(local.backup_nodes), each.value.server) ? google_compute_disk.backup[*].id : []
    content {
      source      = attached_disk.value
      device_name = "backup"
    }
  }

  network_interface {
    subnetwork = google_compute_subnetwork.region[each.value.region].id
    network_ip = each.value.host
  }

  service_account {
    email  = google_service_account.machine[each.key].email
    scopes = ["cloud-platform"]
  }

  shielded_instance_config {
    enable_secure_boot = true
  }

  lifecycle {
    # Otherwise a new release, or a new image, would replace all nodes at once. One after the other gets
    # it by `terraform apply -replace`.
    ignore_changes       = [boot_disk, machine_type, metadata, service_account]
    replace_triggered_by = [terraform_data.server[each.key]]

    precondition {
      condition     = length(data.google_compute_machine_types.offered[local.zones[each.value.server]].machine_types) > 0
      error_message = "${local.zones[each.value.server]} does not offer ${var.machine_type}: choose another machine_type, or for a new node another zone."
    }
  }

  depends_on = [
    google_storage_bucket_object.release, google_storage_bucket_object.java, google_storage_bucket_object.certificate,
    google_storage_bucket_object.revocations,
  ]
}

# ---- A name in each region for clients -----------------------------------------------------------

resource "google_dns_managed_zone" "clients" {
  name       = local.prefix
  dns_name   = "${local.name}.internal."
  visibility = "private"
  labels     = local.labels

  private_visibility_config {
    networks {
      network_url = google_compute_network.cluster.id
    }
  }
}

resource "google_dns_record_set" "region" {
  for_each = toset([for node in local.nodes : node.region]) # a record cannot be empty

  managed_zone = google_dns_managed_zone.clients.name
  name         = "${var.topology.names[each.key]}."
  type         = "A"
  ttl          = 30
  rrdatas      = [for node in local.nodes : node.host if node.region == each.key]
}
