/// Heap accounting: pools with limits, and the accounts that draw on them.
/// `docs/internals/memory.md` lists the limits.
@NullMarked
package io.quorate.common.memory;

import org.jspecify.annotations.NullMarked;
