/// The views of statements, lock waits, errors, traces and events.
@NullMarked
package io.quorate.sql.system.trace;

import org.jspecify.annotations.NullMarked;
