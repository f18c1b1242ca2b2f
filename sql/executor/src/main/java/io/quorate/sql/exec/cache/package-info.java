/// The memory budget of cached plans, and their eviction.
@NullMarked
package io.quorate.sql.exec.cache;

import org.jspecify.annotations.NullMarked;
