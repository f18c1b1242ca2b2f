/// Applies the row changes that a subscription receives.
@NullMarked
package io.quorate.sql.exec.replica;

import org.jspecify.annotations.NullMarked;
