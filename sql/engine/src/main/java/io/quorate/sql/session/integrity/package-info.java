/// Runs the checks of tables and indexes in a session, for ADMIN CHECK TABLE and for the extension
/// `amcheck`.
@NullMarked
package io.quorate.sql.session.integrity;

import org.jspecify.annotations.NullMarked;
