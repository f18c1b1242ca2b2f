/// The figures and spans that a `Trace` collects about a statement. See `docs/internals/tracing.md`.
@NullMarked
package io.quorate.common.trace;

import org.jspecify.annotations.NullMarked;
