variable "topology" {
  description = "All outputs of the module `topology`: topology = module.topology."
  type = object({
    cluster_file = string
    names        = map(string)
    nodes = optional(map(object({
      id       = number
      region   = string
      host     = string
      joins    = optional(bool, false)
      gateways = optional(map(number), {})
    })), {})
  })
  nullable = false
}

variable "folder" {
  description = "The local directory for the certificate authority and its certificates. Existing files are kept."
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
  description = "The path of `meridian` in a release or a source checkout. Defaults to the one that contains this module."
  type        = string
  default     = null
}
