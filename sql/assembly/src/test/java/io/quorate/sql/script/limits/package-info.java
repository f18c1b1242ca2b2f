/// The memory and CPU time that statements use.
@NullMarked
package io.quorate.sql.script.limits;

import org.jspecify.annotations.NullMarked;
