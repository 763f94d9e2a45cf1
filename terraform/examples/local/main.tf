# Six regions on this machine, as far from each other as in the world, with certificates and users.

variable "gateways" {
  description = "The ports of a gateway beside each node, as in { postgres = 5432, http = 6101, etcd = 2379 }."
  type        = map(number)
  default     = {}
}

module "topology" {
  source = "../../modules/topology"

  name     = "shop"
  gateways = var.gateways
  regions = {
    oregon   = { nodes = 1 }
    iowa     = { nodes = 1 }
    montreal = { nodes = 1 }
    belgium  = { nodes = 1 }
    taiwan   = { nodes = 1 }
    sydney   = { nodes = 1 }
  }
}

module "cluster" {
  source = "../../modules/local"

  topology = module.topology
  folder   = "${path.root}/cluster"
}

output "shell" {
  value = module.cluster.shell
}

output "root" {
  value = module.cluster.root
}

output "clients" {
  value = module.cluster.clients
}

output "postgres" {
  value = module.cluster.postgres
}

output "http" {
  value = module.cluster.http
}

output "etcd" {
  value = module.cluster.etcd
}

output "health" {
  value = module.cluster.health
}
