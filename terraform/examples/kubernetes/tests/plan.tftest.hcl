run "gateways_are_off_by_default" {
  command = plan

  assert {
    condition     = output.postgres == null && output.http == null && local.guard.spec.ingress[0].ports[*].port == [7101, 8101]
    error_message = output.manifest
  }
}

run "gateways_are_exposed_to_clients" {
  command = plan

  variables {
    gateways = { postgres = 5432, http = 6101 }
  }

  assert {
    condition = alltrue([
      local.clients.spec.ports[*].port == [7101, 6101, 5432],
      local.guard.spec.ingress[0].ports[*].port == [7101, 6101, 5432, 8101],
      contains(local.server.spec.template.spec.containers[0].env, { name = "MERIDIAN_POSTGRES", value = "0.0.0.0:5432" }),
      output.postgres == "postgresql://meridian-clients.default.svc.cluster.local:5432/meridian",
      output.http == "http://meridian-clients.default.svc.cluster.local:6101",
    ])
    error_message = output.manifest
  }
}

run "a_rolling_update_lets_each_server_catch_up" {
  command = plan

  assert {
    condition     = local.server.spec.minReadySeconds >= 30
    error_message = output.manifest
  }
}
