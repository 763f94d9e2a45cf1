variable "topology" {
  description = "All outputs of the module `topology`: topology = module.topology."
  type = object({
    cluster_file = string
    identity     = string
    clients      = map(string)
    postgres     = optional(map(string), {})
    http         = optional(map(list(string)), {})
    etcd         = optional(map(list(string)), {})
    health       = map(string)
    tls          = bool
    nodes = map(object({
      host     = string
      port     = number
      file     = string
      region   = optional(string)
      joins    = optional(bool, false)
      machine  = optional(string)
      replaces = optional(bool, false)
      active   = optional(bool, true)
    }))
  })
  nullable = false

  validation {
    condition     = alltrue([for node in var.topology.nodes : node.host == "127.0.0.1"])
    error_message = "These nodes are configured for separate machines: leave cidr out of every region to run them here."
  }
}

variable "folder" {
  description = "A new directory for files, data and logs. Its parent must exist. `terraform destroy` removes it with all its contents."
  type        = string
  nullable    = false

  validation {
    condition     = trimspace(var.folder) != "" && !can(regex("[[:cntrl:]]", var.folder))
    error_message = "The directory's name must not be empty or contain line breaks or tabs."
  }
}

variable "delays" {
  description = "Whether messages between regions take as long as they would over the real distance. The server knows the distances between oregon, iowa, montreal, belgium, taiwan and sydney."
  type        = bool
  default     = true
  nullable    = false
}

variable "retired" {
  description = "Names of nodes to drain, retire and stop permanently. They stay in the topology."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = length(setsubtract(var.retired, keys(var.topology.nodes))) == 0 && length(var.retired) < length(var.topology.nodes)
    error_message = "Only some of the topology's nodes can retire: name them like \"n4\", and leave them in the topology."
  }
}

variable "meridian" {
  description = "The path of `meridian` in a release or a source checkout. Defaults to the one that contains this module."
  type        = string
  default     = null
}

variable "upgraded" {
  description = "By node, the program `meridian` of another release for that node alone. Add one node in each apply for a rolling upgrade."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setsubtract(keys(var.upgraded), keys(var.topology.nodes))) == 0
    error_message = "The keys of upgraded are nodes of the topology: { n1 = \"/opt/meridian/meridian\" }."
  }
}
