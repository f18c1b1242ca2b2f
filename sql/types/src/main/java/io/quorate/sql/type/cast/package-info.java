/// The casts between types, and their implementations.
@NullMarked
package io.quorate.sql.type.cast;

import org.jspecify.annotations.NullMarked;
