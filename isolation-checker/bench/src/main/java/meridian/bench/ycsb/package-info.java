/// A binding for the Yahoo! Cloud Serving Benchmark. YCSB's own client loads it, and supplies the
/// classes of `site.ycsb`.
@NullMarked
package meridian.bench.ycsb;

import org.jspecify.annotations.NullMarked;
