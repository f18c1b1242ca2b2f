/// Caches that share a memory budget, and their eviction.
@NullMarked
package io.quorate.common.cache;

import org.jspecify.annotations.NullMarked;
