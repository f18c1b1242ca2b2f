/// Counters, gauges and latency histograms of one node, named `quorate_<module>_<thing>_<unit>`, and its recent events.
@NullMarked
package io.quorate.common.metrics;

import org.jspecify.annotations.NullMarked;
