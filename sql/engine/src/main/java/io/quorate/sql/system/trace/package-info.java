/// The views of slow statements, lock waits, errors and traces.
@NullMarked
package io.quorate.sql.system.trace;

import org.jspecify.annotations.NullMarked;
