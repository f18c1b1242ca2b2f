/// General-purpose, statistical and ordered-set aggregates.
@NullMarked
package io.quorate.sql.function.aggregate;

import org.jspecify.annotations.NullMarked;
