# What a new machine is told to do, as cloud-init reads it. JSON is YAML too, and keeps texts as they are.

locals {
  # By node, scripts that each run one command.
  commands = {
    for name, node in var.topology.nodes : name => merge(
      { install = concat(["/etc/meridian/install.sh", var.disks[name]], var.fetch[name]) },
      contains(keys(var.certificates), name) ? { fetch-certificates = var.certificates[name] } : {},
      contains(keys(var.backup), name) ? { backup = concat(["/opt/meridian/meridian", "backup"], var.backup[name].options) } : {},
      contains(keys(var.create), name) ? { create = concat(["/etc/meridian/create.sh"], var.create[name]) } : {},
    )
  }

  files = {
    for name, node in var.topology.nodes : name => concat(
      ["install.sh", "meridian.service", "meridian-install.service", "meridian-disk.service", "meridian-disk.timer"],
      contains(keys(var.certificates), name) ? ["certificates.sh", "meridian-certificates.service", "meridian-certificates.timer"] : [],
      contains(keys(var.backup), name) ? ["meridian-backup.service"] : [],
      contains(keys(var.create), name) ? ["create.sh", "meridian-create.service"] : [],
    )
  }

  user_data = {
    for name, node in var.topology.nodes : name => "#cloud-config\n${jsonencode({
      write_files = concat(
        [
          { path = "/etc/meridian/cluster.yaml", content = var.topology.cluster_file },
          { path = "/etc/meridian/node.yaml", content = node.file },
        ],
        [for disk in compact([try(var.backup[name].disk, null)]) : { path = "/etc/meridian/backup-disk", content = disk }],
        [
          for file in local.files[name] : {
            path        = endswith(file, ".sh") ? "/etc/meridian/${file}" : "/etc/systemd/system/${file}"
            content     = file("${path.module}/${file}")
            permissions = endswith(file, ".sh") ? "0755" : "0644"
          }
        ],
        [
          for script, command in local.commands[name] : {
            path        = "/etc/meridian/${script}"
            content     = "#!/bin/sh\nexec ${join(" ", [for word in command : "'${replace(word, "'", "'\\''")}'"])}\n"
            permissions = "0755"
          }
        ],
      )
      # cloud-init runs this once in a machine's life. systemd repeats the installation until it succeeds.
      runcmd = [["systemctl", "enable", "--now", "--no-block", "meridian-install.service"]]
    })}\n"
  }
}
