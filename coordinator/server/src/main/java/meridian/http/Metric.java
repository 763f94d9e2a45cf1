package meridian.http;

/// An entry of the [MetricCatalog].
///
/// @param label the name of its label; empty if it has none
record Metric(String name, Type type, String label, String description) {
  /// The Prometheus metric type.
  enum Type {
    COUNTER,
    GAUGE
  }

  String sample(long value) {
    return name + " " + value + "\n";
  }

  String sample(String labelValue, long value) {
    return name + "{" + label + "=\"" + labelValue + "\"} " + value + "\n";
  }
}
