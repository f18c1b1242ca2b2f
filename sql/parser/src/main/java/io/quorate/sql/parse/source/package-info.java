/// The source text of statements, and its redaction.
@NullMarked
package io.quorate.sql.parse.source;

import org.jspecify.annotations.NullMarked;
