mock_provider "aws" {
  source = "../../tests/clouds/aws"
}

run "plans" {
  command = plan

  variables {
    release = "main.tf"
    java    = "main.tf"
    backup  = { machine = "n1" }
  }

  assert {
    condition     = length(output.clients) == 3
    error_message = "Clients in each region want an address."
  }
}
