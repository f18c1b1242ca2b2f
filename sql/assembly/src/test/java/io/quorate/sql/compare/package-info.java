/// Generated SQL, judged by PostgreSQL where the machine has one, and by the answers to other forms of
/// the same question where it has none.
@NullMarked
package io.quorate.sql.compare;

import org.jspecify.annotations.NullMarked;
