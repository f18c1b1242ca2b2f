/// The formats and the level of a process's log. Only this package uses Logback, which an application may leave out.
@NullMarked
package io.quorate.server.logging;

import org.jspecify.annotations.NullMarked;
