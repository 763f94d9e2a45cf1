# A cluster as processes on this machine. What must be done is in server.sh; here is when.

locals {
  folder   = abspath(var.folder)
  meridian = abspath(coalesce(var.meridian, "${path.module}/../../../meridian"))
  programs = { for name, node in var.topology.nodes : name => abspath(lookup(var.upgraded, name, local.meridian)) }

  # A server that is replaced is not drained: its disk is gone.
  replaced = [for node in var.topology.nodes : node.machine if node.replaces]
  retired  = setunion(var.retired, [for name, node in var.topology.nodes : name if !node.active && !contains(local.replaced, name)])
  health   = { for name, url in var.topology.health : name => url if !contains(local.retired, name) }
  connect  = [for name, node in var.topology.nodes : "${node.host}:${node.port}" if contains(keys(local.health), name)]
  admin    = trimsuffix(values(local.health)[0], "/healthz")

  first   = { for name, node in var.topology.nodes : name => node if !node.joins }
  joining = { for name, node in var.topology.nodes : name => node if node.joins }

  # The servers of the cluster file that still run.
  founders = sort(setintersection(keys(local.first), keys(local.health)))

  # With TLS there is an administrator, too. These are the files of its certificate and password, and you.
  root = "${local.folder}/certs/root"

  # After a restart of the machine there are no processes, and Terraform would not notice.
  boot_file = "/proc/sys/kernel/random/boot_id"
  boot      = fileexists(local.boot_file) ? file(local.boot_file) : ""
}

# First to come and last to go. Nothing is done when it is made, so it cannot fail half-way, and then
# Terraform always runs what cleans up after the others.
resource "terraform_data" "folder" {
  input = { path = local.folder, identity = var.topology.identity }

  lifecycle {
    ignore_changes = [input] # what the cluster was made with, for the check below
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/server.sh", "remove"]
    command     = self.output.path
    environment = { OWNER = self.id }
  }
}

resource "terraform_data" "files" {
  triggers_replace = {
    folder       = terraform_data.folder.id
    cluster_file = var.topology.cluster_file
    node_files   = { for name, node in local.first : name => node.file }
    delays       = var.delays
  }

  lifecycle {
    precondition {
      condition     = terraform_data.folder.output == { path = local.folder, identity = var.topology.identity }
      error_message = "A cluster's name, initial nodes, shards, replicas, encrypt_storage and folder cannot be changed. To add nodes, give their numbers in the region: joins = [7]. Otherwise undo that change, or run `terraform destroy` first, which deletes the data."
    }
  }

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "prepare"]
    command     = local.folder
    environment = merge(
      { for name, node in local.first : "FILE_${name}" => node.file },
      {
        OWNER        = terraform_data.folder.id
        MERIDIAN     = local.meridian
        DELAYS       = var.delays
        NODES        = join(" ", keys(local.first))
        CLUSTER_FILE = var.topology.cluster_file
        TLS          = var.topology.tls
      }
    )
  }
}

resource "terraform_data" "server" {
  for_each = local.first

  input            = "${local.folder}/${each.key}"
  triggers_replace = [terraform_data.files.id, local.programs[each.key], local.boot]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "start"]
    command     = self.output
    environment = { MERIDIAN = local.programs[each.key], DELAYS = var.delays, REPLACED = contains(local.replaced, each.key) }
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/server.sh", "stop"]
    command     = self.output
  }
}

# Runs once in the folder's life, so that no later apply creates a second cluster from empty disks.
resource "terraform_data" "created" {
  count = length(local.founders) > 0 ? 1 : 0

  triggers_replace = terraform_data.folder.id
  depends_on       = [terraform_data.server]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "create_cluster"]
    command     = trimsuffix(local.health[local.founders[0]], "/healthz")
    environment = { MERIDIAN = local.programs[local.founders[0]], ROOT = var.topology.tls ? local.root : "" }
  }
}

# It writes its own files, so that no server that runs is touched.
resource "terraform_data" "joined" {
  for_each = local.joining

  input            = "${local.folder}/${each.key}"
  triggers_replace = [terraform_data.files.id, local.programs[each.key], local.boot, each.value.file]
  depends_on       = [terraform_data.server, terraform_data.created]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "join_cluster"]
    command     = self.output
    environment = {
      MERIDIAN     = local.programs[each.key]
      DELAYS       = var.delays
      REPLACED     = contains(local.replaced, each.key)
      CLUSTER_FILE = var.topology.cluster_file
      NODE_FILE    = each.value.file
      REGION       = each.value.region
      TLS          = var.topology.tls
    }
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/server.sh", "stop"]
    command     = self.output
  }
}

# A new cluster begins when all its servers are up, so none of them can wait for that.
resource "terraform_data" "ready" {
  triggers_replace = [for server in merge(terraform_data.server, terraform_data.joined) : server.id]
  depends_on       = [terraform_data.created]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "ready"]
    command     = join(",", local.connect)
    environment = {
      MERIDIAN = local.meridian
      ROOT     = var.topology.tls ? local.root : ""
      HEALTH   = local.admin
      REPLACED = join(" ", local.replaced)
      URLS     = join(" ", values(local.health))
    }
  }
}

# After new nodes have joined, so that one apply can replace a node. One at a time.
resource "terraform_data" "retired" {
  count = length(local.retired) > 0 ? 1 : 0

  triggers_replace = local.retired
  depends_on       = [terraform_data.ready, terraform_data.joined]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/server.sh", "retire"]
    command     = local.folder
    environment = {
      MERIDIAN = local.meridian
      ROOT     = var.topology.tls ? local.root : ""
      HEALTH   = local.admin
      NODES    = join(" ", local.retired)
    }
  }
}
