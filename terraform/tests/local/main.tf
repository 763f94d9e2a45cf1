# Three regions on this machine, where the test says.

variable "folder" {
  type = string
}

variable "port" {
  type = number
}

variable "tls" {
  type    = bool
  default = false
}

variable "regions" {
  type    = map(object({ nodes = number, joins = optional(list(number), []) }))
  default = { oregon = { nodes = 1 }, iowa = { nodes = 1 }, montreal = { nodes = 1 } }
}

variable "retired" {
  type    = set(string)
  default = []
}

variable "replaced" {
  type    = map(number)
  default = {}
}

variable "upgraded" {
  type    = map(string)
  default = {}
}

module "topology" {
  source = "../../modules/topology"

  name            = "trial"
  regions         = var.regions
  port            = var.port
  health_port     = var.port + 100
  tls             = var.tls
  encrypt_storage = var.tls
  replaced        = var.replaced
  retired         = var.retired
}

module "cluster" {
  source = "../../modules/local"

  topology = module.topology
  folder   = var.folder
  upgraded = var.upgraded
}

output "shell" {
  value = module.cluster.shell
}
