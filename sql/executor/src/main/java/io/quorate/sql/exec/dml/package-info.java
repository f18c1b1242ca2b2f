/// INSERT, UPDATE, DELETE, MERGE and row locks, with index maintenance and constraint checks.
@NullMarked
package io.quorate.sql.exec.dml;

import org.jspecify.annotations.NullMarked;
