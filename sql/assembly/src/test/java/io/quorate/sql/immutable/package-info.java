/// Records the results of the built-ins from which indexes, stored columns and partition keys are
/// computed. A *signature* names one such built-in, and its *results* are those for fixed inputs.
@NullMarked
package io.quorate.sql.immutable;

import org.jspecify.annotations.NullMarked;
