/// What a language implements to run the bodies of routines ([Language]), and the language `sql`. The session applies
/// privileges, SECURITY DEFINER and SET clauses around a call.
@NullMarked
package io.quorate.sql.routine;

import org.jspecify.annotations.NullMarked;
