/// The statements that create, change and drop triggers.
@NullMarked
package io.quorate.sql.ddl.trigger;

import org.jspecify.annotations.NullMarked;
