/// Types that other modules use, and that are not promised to programs.
@NullMarked
package io.quorate.sql.internal;

import org.jspecify.annotations.NullMarked;
