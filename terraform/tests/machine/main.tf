# Does what cloud-init does with the user data of a node's machine, in a folder.

variable "root" {
  description = "The folder that will be the machine's root."
  type        = string
}

variable "device" {
  type = string
}

module "topology" {
  source = "../../modules/topology"

  name = "shop"
  regions = {
    oregon  = { nodes = 1, cidr = "10.1.0.0/16" }
    belgium = { nodes = 1, cidr = "10.2.0.0/16" }
    taiwan  = { nodes = 1, cidr = "10.3.0.0/16" }
  }
}

module "certificates" {
  source = "../../modules/certificates"

  topology = module.topology
  folder   = "${var.root}/root/certs"
}

module "machine" {
  source = "../../modules/machine"

  topology = module.topology
  disks    = { for name in keys(module.topology.nodes) : name => var.device }
  certificates = {
    for name, node in module.topology.nodes : name =>
    ["sh", "-c", "cp /root/certs/ca.crt /root/certs/health.token \"$0\".* .", "/root/certs/node${node.id}"]
  }
  fetch = { for name in keys(module.topology.nodes) : name => ["sh", "-c", "cp \"$0\"/*.tar.gz .", "/root/what it's from"] }
}

locals {
  told = jsondecode(trimprefix(module.machine.user_data.n2, "#cloud-config\n"))
}

resource "terraform_data" "file" {
  for_each = { for file in local.told.write_files : file.path => file }

  provisioner "local-exec" {
    interpreter = ["sh", "-euc", "mkdir -p \"$(dirname \"$0\")\"; printf %s \"$CONTENT\" >\"$0\"; chmod \"$MODE\" \"$0\""]
    command     = "${var.root}${each.key}"
    environment = { CONTENT = each.value.content, MODE = try(each.value.permissions, "0644") }
  }
}

resource "terraform_data" "commands" {
  provisioner "local-exec" {
    interpreter = ["sh", "-euc", "printf %s \"$CONTENT\" >\"$0\""]
    command     = "${var.root}/commands"
    environment = {
      CONTENT = join("\n", [for words in local.told.runcmd : join(" ", [for word in words : "'${replace(word, "'", "'\\''")}'"])])
    }
  }
}
