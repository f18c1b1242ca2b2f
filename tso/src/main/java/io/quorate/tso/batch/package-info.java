/// Timestamps that are drawn in batches.
@NullMarked
package io.quorate.tso.batch;

import org.jspecify.annotations.NullMarked;
