/// Window functions and their frames.
@NullMarked
package io.quorate.sql.exec.window;

import org.jspecify.annotations.NullMarked;
