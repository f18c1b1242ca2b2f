/// Tests of exclusion constraints.
@NullMarked
package io.quorate.sql.exclusion;

import org.jspecify.annotations.NullMarked;
