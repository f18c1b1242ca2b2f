/// Calls of functions by oid.
@NullMarked
package io.quorate.sql.internal.call;

import org.jspecify.annotations.NullMarked;
