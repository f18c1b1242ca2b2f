/// One connection's session. [io.quorate.sql.session.SqlSession] takes the calls of the protocol; `prepared` plans statements,
/// `runner` runs them in the session's `transaction`, and `utility` has those without a plan.
@NullMarked
package io.quorate.sql.session;

import org.jspecify.annotations.NullMarked;
