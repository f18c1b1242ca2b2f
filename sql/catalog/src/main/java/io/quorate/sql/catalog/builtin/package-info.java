/// The built-in trigger functions and operator classes that a database can use.
@NullMarked
package io.quorate.sql.catalog.builtin;

import org.jspecify.annotations.NullMarked;
