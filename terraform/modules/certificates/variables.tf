variable "topology" {
  description = "What the module `topology` says, all of it: topology = module.topology."
  type = object({
    cluster_file = string
    names        = map(string)
    nodes        = optional(map(object({ id = number, region = string, host = string, joins = optional(bool, false) })), {})
  })
  nullable = false
}

variable "folder" {
  description = "The folder of the authority and of what it signs, on this machine. What is there already stays."
  type        = string
  nullable    = false
}

variable "client" {
  description = "The first client's name. Its certificate is for you."
  type        = string
  default     = "root"
  nullable    = false
}

variable "meridian" {
  description = "The program `meridian`, of a release or a source checkout; usually of the one that this module is part of."
  type        = string
  default     = null
}
