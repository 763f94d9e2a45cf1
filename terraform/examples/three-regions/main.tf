# Three regions at AWS. Losing one of them stops nobody.

provider "aws" {
  region = "us-west-2" # for what belongs to no region
}

variable "release" {
  description = "The release archive, such as meridian-0.6.0.tar.gz."
  type        = string
}

variable "java" {
  description = "A JDK 25 or newer for Linux on x86-64, as .tar.gz."
  type        = string
}

variable "gateways" {
  description = "The ports of a gateway beside each node, as in { postgres = 5432, http = 6101, etcd = 2379 }."
  type        = map(number)
  default     = {}
}

variable "backup" {
  description = "Enables the backup service, as in { machine = \"n1\" }."
  type        = map(string)
  default     = null
}

module "topology" {
  source = "../../modules/topology"

  name     = "shop"
  gateways = var.gateways
  regions = {
    us-west-2      = { nodes = 1, cidr = "10.1.0.0/16" }
    eu-west-1      = { nodes = 1, cidr = "10.2.0.0/16" }
    ap-northeast-1 = { nodes = 1, cidr = "10.3.0.0/16" }
  }
}

module "certificates" {
  source = "../../modules/certificates"

  topology = module.topology
  folder   = "${path.root}/certs"
}

module "cluster" {
  source = "../../modules/aws"

  topology = module.topology
  release  = var.release
  java     = var.java
  backup   = var.backup

  certificates = module.certificates.folder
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

output "metrics" {
  value = module.cluster.metrics
}

output "login" {
  value = module.cluster.login
}

output "init" {
  value = module.cluster.init
}

output "backup" {
  value = module.cluster.backup
}
