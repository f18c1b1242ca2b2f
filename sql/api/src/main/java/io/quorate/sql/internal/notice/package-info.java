/// The delivery of notices to a connection while a statement runs.
@NullMarked
package io.quorate.sql.internal.notice;

import org.jspecify.annotations.NullMarked;
