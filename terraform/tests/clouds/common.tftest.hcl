# What both clouds must do. `check` runs this for each, with that cloud's names in place of AWS's, in a copy of
# the module that lets Terraform delete disks so that it can clean up. The provider is mocked.

mock_provider "aws" {
  source = "../../tests/clouds/aws"
}

variables {
  release         = "main.tf"
  java            = "main.tf"
  name            = "Shop_1"
  encrypt_storage = true
  regions = {
    here  = { nodes = 2, cidr = "10.1.0.0/16" }
    there = { nodes = 1, cidr = "10.2.0.0/16" }
    yon   = { nodes = 1, cidr = "10.3.0.0/16" }
  }
}

run "certificates" {
  module {
    source = "../../tests/certificates"
  }
}

run "first" {
  module {
    source = "../topology"
  }
}

run "bad_input_is_refused" {
  command = plan

  variables {
    topology = run.first
    release  = "nowhere.tar.gz"
    clients  = ["10.9.0.0/16", "0.0.0.0/0"]
    backup   = { machine = "n1", every = "2d", retain = "36h" }
  }

  expect_failures = [var.release, var.clients, var.certificates, var.backup]
}

run "created" {
  variables {
    topology     = run.first
    certificates = run.certificates.folder
  }

  assert {
    condition     = output.names["here"] == "here.shop-1.internal"
    error_message = "Each region has a name."
  }
  assert {
    condition = { for key, object in aws_s3_object.certificate : key => basename(object.source) if startswith(key, "n2/") } == {
      "n2/ca.crt"       = "ca.crt", "n2/node2.crt" = "node2.crt", "n2/node2.key" = "node2.key"
      "n2/health.token" = "health.token", "n2/storage2.secret" = "storage2.secret"
    }
    error_message = "A node gets its own certificate and storage key."
  }
  assert {
    condition     = distinct([for object in aws_s3_object.revocations : trimspace(object.content)]) == tolist(["revoked"])
    error_message = "Nodes get the revocation list."
  }
  assert {
    condition     = keys(output.login) == ["n1", "n2", "n3", "n4"]
    error_message = "An operator can reach each machine."
  }
  assert {
    condition = (
      [for name, text in module.machine.user_data : name if strcontains(text, "meridian-create.service")] == ["n1"]
      && strcontains(module.machine.user_data["n1"], "create.sh' '10.1.0.10:7101' 'node1'")
      && endswith(output.init["n1"], "init --at 10.1.0.10:7101 --tls /etc/meridian/certs/node1'")
    )
    error_message = "One machine creates the cluster."
  }
}

run "a_disk_that_is_made_again_creates_no_cluster" {
  plan_options {
    replace = [aws_ebs_volume.data["n1"]]
  }

  variables {
    topology     = run.first
    certificates = run.certificates.folder
  }

  assert {
    condition     = !anytrue([for text in module.machine.user_data : strcontains(text, "meridian-create.service")])
    error_message = "Only the first disk may begin a cluster."
  }
}

run "changed" {
  module {
    source = "../topology"
  }

  variables {
    regions = {
      early = { nodes = 1, cidr = "10.4.0.0/16", joins = [5] }
      here  = { nodes = 2, cidr = "10.1.0.0/16" }
      there = { nodes = 1, cidr = "10.2.0.0/16" }
      yon   = { nodes = 1, cidr = "10.3.0.0/16" }
    }
    gateways = { postgres = 5432, http = 6101 }
    replaced = { n2 = 6 }
    retired  = ["n4"]
  }
}

run "a_region_joins_a_disk_is_replaced_and_a_node_retires" {
  variables {
    topology     = run.changed
    certificates = run.certificates.folder
    machine_type = "larger"
    backup       = { machine = "n2", retain = "30d" }
  }

  assert {
    condition = (
      [for name, text in module.machine.user_data : name if strcontains(text, "'${output.backup}' '--every' '1d' '--retain' '30d'")] == ["n6"]
      && [for key in keys(aws_s3_object.certificate) : key if strcontains(key, "/backup.")] == ["n6/backup.crt", "n6/backup.key", "n6/backup.secret"]
      && strcontains(module.machine.user_data["n6"], "'--key-file' '/etc/meridian/certs/backup.secret'")
    )
    error_message = "The backup service and its keys go to the current server of its machine."
  }
  assert {
    condition     = length(setsubtract(["n1/gateway1.crt", "n6/gateway6.key"], keys(aws_s3_object.certificate))) == 0
    error_message = "Gateways that are enabled later get their certificates."
  }
  assert {
    condition     = startswith(output.postgres["there"], "postgresql://10.2.0.10:5432,") && output.http["there"][0] == "https://10.2.0.10:6101"
    error_message = "Connection strings begin with the region's own gateway."
  }
  assert {
    condition     = [for name, id in output.machines : name if id == lookup(run.created.machines, name, "")] == ["n1", "n3"]
    error_message = "Exactly the machines that are not concerned stay."
  }
  assert {
    condition     = [for name, machine in aws_instance.node : name if machine.instance_type == "larger"] == ["n2", "n5"]
    error_message = "Only new machines get the new type: otherwise all would stop at once."
  }
  assert {
    condition     = keys(aws_ebs_volume.data) == ["n1", "n3", "n5", "n6"]
    error_message = "A replacement gets a new disk."
  }
  assert {
    condition     = strcontains(module.machine.user_data["n6"], "replaces: n2")
    error_message = "The new server is told which one it replaces."
  }
  assert {
    condition     = keys(output.names) == ["early", "here", "there"]
    error_message = "A region without nodes has no DNS record."
  }
}

run "one_node_is_upgraded" {
  plan_options {
    replace = [aws_instance.node["n3"]]
  }

  variables {
    topology     = run.changed
    certificates = run.certificates.folder
    release      = "outputs.tf"
    machine_type = "largest"
    disk_gb      = 200
  }

  assert {
    condition     = [for name, machine in aws_instance.node : name if machine.instance_type == "largest"] == ["n3"]
    error_message = "Only the named machine is replaced."
  }
  assert {
    condition     = alltrue([for disk in aws_ebs_volume.data : disk.size == 200])
    error_message = "All data disks grow."
  }
}

run "reordered" {
  module {
    source = "../topology"
  }

  variables {
    regions = {
      early = { nodes = 2, cidr = "10.4.0.0/16", joins = [7, 5] }
      here  = { nodes = 2, cidr = "10.1.0.0/16" }
      there = { nodes = 1, cidr = "10.2.0.0/16" }
      yon   = { nodes = 1, cidr = "10.3.0.0/16" }
    }
    replaced = { n2 = 6 }
    retired  = ["n4"]
  }
}

run "a_node_that_has_joined_keeps_its_address" {
  command = plan

  variables {
    topology     = run.reordered
    certificates = run.certificates.folder
  }

  expect_failures = [aws_ebs_volume.data["n5"]]
}

run "another" {
  module {
    source = "../topology"
  }

  variables {
    shards = 2
  }
}

run "a_cluster_keeps_what_it_began_with" {
  command = plan

  variables {
    topology     = run.another
    certificates = run.certificates.folder
  }

  expect_failures = [aws_ebs_volume.data]
}
