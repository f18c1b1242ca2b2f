/// Runs the statements of routines through the session's runner. It implements [io.quorate.sql.nested].
@NullMarked
package io.quorate.sql.session.body;

import org.jspecify.annotations.NullMarked;
