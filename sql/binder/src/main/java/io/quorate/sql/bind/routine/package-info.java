/// Binds the calls of users' routines, and finds the routines that DDL statements name.
@NullMarked
package io.quorate.sql.bind.routine;

import org.jspecify.annotations.NullMarked;
