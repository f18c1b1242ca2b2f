/// The gateway's side of statement forwarding: a statement, or a pipeline of them, runs on the node that leads its keys.
///
/// Forwarding is only ever an attempt. If the other node meets an error, a long wait or anything that needs the client's
/// session, the gateway runs the statement itself, so results and errors do not depend on where it runs.
@NullMarked
package io.quorate.sql.session.forward;

import org.jspecify.annotations.NullMarked;
