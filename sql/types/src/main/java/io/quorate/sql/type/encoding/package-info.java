/// Encodings of values of any type: text, PostgreSQL's binary format, keys and rows.
@NullMarked
package io.quorate.sql.type.encoding;

import org.jspecify.annotations.NullMarked;
