/// COPY through pgjdbc.
@NullMarked
package io.quorate.tests.clients.copy;

import org.jspecify.annotations.NullMarked;
