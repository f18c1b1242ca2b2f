/// JSON as PostgreSQL has it: a strict reader, the values of `jsonb` with their order and forms, and
/// what can be done with them. Knows nothing of SQL types.
///
/// Why a reader of our own: `json` keeps its text to the character, `jsonb` keeps the scale of its
/// numbers, later keys win, and clients see PostgreSQL's words for what is wrong in a text.
@NullMarked
package io.quorate.sql.json;

import org.jspecify.annotations.NullMarked;
