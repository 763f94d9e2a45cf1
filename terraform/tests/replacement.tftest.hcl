# Whether a change reaches all machines at once. `check` runs this for each cloud, in a copy of its module that
# lets Terraform delete disks: it cleans up after a test.

mock_provider "aws" {}

run "topology" {
  module {
    source = "../topology"
  }

  variables {
    name = "shop"
    regions = {
      here  = { nodes = 2, cidr = "10.1.0.0/16" }
      there = { nodes = 1, cidr = "10.2.0.0/16" }
      yon   = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }
}

run "made" {
  variables {
    topology = run.topology
    release  = "main.tf"
    java     = "main.tf"
  }
}

run "another_kind_of_machine_waits_until_each_is_replaced" {
  variables {
    topology     = run.topology
    release      = "main.tf"
    java         = "main.tf"
    machine_type = "larger"
  }

  assert {
    condition     = alltrue([for machine in aws_instance.node : machine.instance_type != "larger"])
    error_message = "All machines would stop at once."
  }
}

run "with_another_region" {
  module {
    source = "../topology"
  }

  variables {
    name = "shop"
    regions = {
      here  = { nodes = 2, cidr = "10.1.0.0/16" }
      later = { nodes = 1, cidr = "10.4.0.0/16", joins = [5] }
      there = { nodes = 1, cidr = "10.2.0.0/16" }
      yon   = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }
}

run "a_region_that_joins_gets_a_machine_and_the_others_stay" {
  variables {
    topology     = run.with_another_region
    release      = "main.tf"
    java         = "main.tf"
    machine_type = "larger"
  }

  assert {
    condition     = [for name, machine in aws_instance.node : name if machine.instance_type == "larger"] == ["n5"]
    error_message = "Only the new node gets a new machine."
  }
}
