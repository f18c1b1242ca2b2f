/// Vectors as clients use them.
@NullMarked
package io.quorate.tests.clients.vector;

import org.jspecify.annotations.NullMarked;
