/// The system tables of functions and operators, and the text of their definitions.
@NullMarked
package io.quorate.sql.system.routine;

import org.jspecify.annotations.NullMarked;
