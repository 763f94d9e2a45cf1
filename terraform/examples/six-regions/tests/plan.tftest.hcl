mock_provider "google" {
  source = "../../tests/clouds/google"
}

run "plans" {
  command = plan

  variables {
    project = "shop"
    release = "main.tf"
    java    = "main.tf"
    backup  = { machine = "n1" }
  }

  assert {
    condition     = length(output.clients) == 6
    error_message = "Clients in each region want an address."
  }
}
