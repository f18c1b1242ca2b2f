/// Calls users' routines for a session.
@NullMarked
package io.quorate.sql.session.routine;

import org.jspecify.annotations.NullMarked;
