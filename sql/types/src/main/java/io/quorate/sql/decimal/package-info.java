/// What `numeric` and the numbers of `jsonb` share: their limits, their input and their size.
@NullMarked
package io.quorate.sql.decimal;

import org.jspecify.annotations.NullMarked;
