/// The PL/pgSQL interpreter. It reaches its session only through [io.quorate.sql.nested.BodyRunner].
///
/// A [PlFunction] is a parsed body with the plans of its SQL. Each call has an [Activation] with the variables, and an
/// [Interpreter] that walks the commands.
@NullMarked
package io.quorate.sql.plpgsql;

import org.jspecify.annotations.NullMarked;
