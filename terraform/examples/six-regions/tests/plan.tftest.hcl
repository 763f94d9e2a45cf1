mock_provider "google" {
  source = "../../tests/clouds/google"
}

run "plans" {
  command = plan

  variables {
    project = "shop"
    release = "main.tf"
    java    = "main.tf"
  }

  assert {
    condition     = length(output.clients) == 6
    error_message = "Clients in each region want an address."
  }
}
