/// The export of traces to an OpenTelemetry collector.
@NullMarked
package io.quorate.server.tracing;

import org.jspecify.annotations.NullMarked;
