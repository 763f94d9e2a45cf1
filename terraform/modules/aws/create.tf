# One machine creates the cluster, since Terraform cannot reach it.

locals {
  # The machine of the backup service is preferred, because it can also add that service's user.
  founders = [for name, node in var.topology.nodes : name if !node.joins]
  creator  = concat([for name in local.founders : name if name == try(var.backup.machine, null)], local.founders)[0]

  create = {
    for name, node in local.nodes : name => concat(["${node.host}:${node.port}"], var.topology.tls ? ["node${node.id}"] : [])
    if terraform_data.first_disk.output == aws_ebs_volume.data[name].id
  }
}

# Only the machine with this disk may create a cluster, so disks that are lost and made again never become a new one.
resource "terraform_data" "first_disk" {
  input = try(aws_ebs_volume.data[local.creator].id, "")

  lifecycle {
    ignore_changes = [input]
  }
}
