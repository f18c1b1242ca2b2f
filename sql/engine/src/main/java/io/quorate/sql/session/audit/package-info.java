/// The audit log of logins, DDL and other statements. It never has a password or the message of an error, which may quote one.
@NullMarked
package io.quorate.sql.session.audit;

import org.jspecify.annotations.NullMarked;
