# Certificates and secrets for a cluster, as files on this machine. Terraform's state knows where they are, not what is in them.

locals {
  folder   = abspath(var.folder)
  hosts    = { for name, node in var.topology.nodes : name => join(",", compact([node.host, lookup(var.topology.names, node.region, "")])) }
  joining  = [for name, node in var.topology.nodes : "${node.id} ${local.hosts[name]} ${node.region}" if node.joins]
  gateways = [for name, node in var.topology.nodes : "${node.id} ${local.hosts[name]}" if length(node.gateways) > 0]
  users    = setunion(["root", "backup"], var.users)
  secrets  = concat(["backup.secret"], [for node in var.topology.nodes : "storage${node.id}.secret" if var.topology.encrypt_storage])

  # The cluster file knows nothing of these regions.
  later = setsubtract([for node in var.topology.nodes : node.region], [for node in var.topology.nodes : node.region if !node.joins])
}

resource "terraform_data" "made" {
  input            = local.folder
  triggers_replace = concat([var.topology.cluster_file, var.topology.names, var.client], local.joining, local.gateways, sort(local.users), local.secrets)

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/make.sh"]
    command     = self.output
    environment = {
      MERIDIAN     = abspath(coalesce(var.meridian, "${path.module}/../../../meridian"))
      CLUSTER_FILE = var.topology.cluster_file
      USERS        = join("\n", local.users)
      SECRETS      = join(" ", local.secrets)
      CLIENT       = var.client
      NAMES        = join("\n", [for region, name in var.topology.names : "${name} ${region}" if !contains(local.later, region)])
      GATEWAYS     = join("\n", local.gateways)
      JOINING      = join("\n", local.joining)
    }
  }
}
