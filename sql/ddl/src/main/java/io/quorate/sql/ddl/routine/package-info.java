/// The statements that define functions, procedures and aggregates.
@NullMarked
package io.quorate.sql.ddl.routine;

import org.jspecify.annotations.NullMarked;
