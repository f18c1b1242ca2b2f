/// The rules of time zones: which offset holds when.
@NullMarked
package io.quorate.sql.type.zone;

import org.jspecify.annotations.NullMarked;
