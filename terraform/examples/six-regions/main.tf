# Six regions at Google, with five replicas of each shard. Losing any two regions stops nobody.

provider "google" {
  project = var.project
}

variable "project" {
  description = "The Google Cloud project to deploy in."
  type        = string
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
  shards   = 12
  replicas = 5
  regions = {
    us-west1                = { nodes = 1, cidr = "10.1.0.0/16" }
    us-central1             = { nodes = 1, cidr = "10.2.0.0/16" }
    northamerica-northeast1 = { nodes = 1, cidr = "10.3.0.0/16" }
    europe-west1            = { nodes = 1, cidr = "10.4.0.0/16" }
    asia-east1              = { nodes = 1, cidr = "10.5.0.0/16" }
    australia-southeast1    = { nodes = 1, cidr = "10.6.0.0/16" }
  }
}

module "certificates" {
  source = "../../modules/certificates"

  topology = module.topology
  folder   = "${path.root}/certs"
}

module "cluster" {
  source = "../../modules/google"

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
