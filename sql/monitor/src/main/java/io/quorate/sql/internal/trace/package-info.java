/// The records of slow statements, failed statements and traces. Their statements and plans have no literals.
@NullMarked
package io.quorate.sql.internal.trace;

import org.jspecify.annotations.NullMarked;
