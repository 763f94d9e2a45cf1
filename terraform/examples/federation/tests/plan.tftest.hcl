run "each_member_has_its_own_server_and_certificate" {
  command = plan

  assert {
    condition     = length(terraform_data.server) == 4 && can(regex(":7104 --tls .*/org4/admin", output.shell.org4))
    error_message = "Expected four servers, the last for org4."
  }
}

run "three_members_are_refused" {
  command = plan

  variables {
    members = ["a", "b", "c"]
  }

  expect_failures = [var.members]
}
