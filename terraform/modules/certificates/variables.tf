variable "topology" {
  description = "All outputs of the module `topology`: topology = module.topology."
  type = object({
    cluster_file    = string
    names           = map(string)
    encrypt_storage = optional(bool, false)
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
  description = "The first client's name. Its certificate admits an application, which also logs in with a password."
  type        = string
  default     = "client"
  nullable    = false
}

variable "users" {
  description = "Users who log in by certificate, besides root and backup."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = !anytrue([for user in var.users : user == var.client || can(regex("^(ca|(node|gateway)[0-9]+)$", user))])
    error_message = "A user's files would collide with those of the authority, the client, a node or a gateway: choose another name."
  }
}

variable "meridian" {
  description = "The path of `meridian` in a release or a source checkout. Defaults to the one that contains this module."
  type        = string
  default     = null
}
