# Values that the provider validates, or that the module looks at.

mock_data "google_compute_machine_types" {
  defaults = {
    machine_types = [{ name = "n2-standard-2" }]
  }
}
