/// Splits the scripts of the SQL shell into statements, commands and COPY data.
@NullMarked
package io.quorate.sql.internal.script;

import org.jspecify.annotations.NullMarked;
