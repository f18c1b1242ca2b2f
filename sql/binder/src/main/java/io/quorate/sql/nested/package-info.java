/// What the body of a function, procedure or DO block sees of its session: [BodyRunner] runs its statements inside the
/// calling one. Languages depend on this package and not on the session, which implements it in `session.body`.
@NullMarked
package io.quorate.sql.nested;

import org.jspecify.annotations.NullMarked;
