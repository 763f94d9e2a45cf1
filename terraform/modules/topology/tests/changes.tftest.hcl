# Replaced disks and retired machines.

variables {
  name = "shop"
  regions = {
    a = { nodes = 1, cidr = "10.1.0.0/16" }
    b = { nodes = 2, cidr = "10.2.0.0/16", joins = [4] }
    c = { nodes = 1, cidr = "10.3.0.0/16" }
  }
}

run "before" {}

run "a_replacement_has_a_new_number_and_the_old_address" {
  variables {
    replaced = { n3 = 7 }
    retired  = ["n1"]
  }

  assert {
    condition     = output.nodes.n7.host == output.nodes.n3.host && keys(output.health) == ["n2", "n4", "n7"]
    error_message = jsonencode(output.health)
  }
  assert {
    condition     = yamldecode(output.nodes.n7.file).replaces == "n3" && yamldecode(output.nodes.n7.file).join == "10.1.0.10:7101,10.2.0.10:7101,10.2.0.11:7101"
    error_message = output.nodes.n7.file
  }
  assert {
    condition     = output.clients.a == "meridian://10.2.0.10:7101,10.2.0.11:7101,10.3.0.10:7101"
    error_message = output.clients.a
  }
  assert {
    condition = (
      output.cluster_file == run.before.cluster_file && output.identity == run.before.identity
      && alltrue([for name, node in run.before.nodes : output.nodes[name].file == node.file])
    )
    error_message = "No file of a running server changes."
  }
}

run "a_number_is_used_once" {
  command = plan

  variables {
    replaced = { n3 = 4 }
  }

  expect_failures = [var.replaced]
}

run "only_known_machines_change" {
  command = plan

  variables {
    replaced = { n7 = 8 }
    retired  = ["n9"]
  }

  expect_failures = [var.replaced, var.retired]
}
