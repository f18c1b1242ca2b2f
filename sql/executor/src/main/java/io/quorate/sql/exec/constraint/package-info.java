/// Foreign key and uniqueness checks that wait for the end of a statement or of a transaction.
@NullMarked
package io.quorate.sql.exec.constraint;

import org.jspecify.annotations.NullMarked;
