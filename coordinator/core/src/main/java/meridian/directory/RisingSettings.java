package meridian.directory;

import java.util.Map;

/// Internal settings of the cluster map that hold a number, which starts at zero and only rises.
final class RisingSettings {
  private RisingSettings() {}

  static long number(ClusterMap map, String name) {
    return Long.parseLong(map.wishes().settings().getOrDefault(name, "0"));
  }

  static int count(ClusterMap map, String name) {
    return Math.toIntExact(number(map, name));
  }

  static ClusterMap raised(ClusterMap map, String name, long value) {
    return value > number(map, name)
        ? map.with(map.wishes().with(Map.of(name, String.valueOf(value))))
        : map;
  }
}
