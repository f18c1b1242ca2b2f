/// What `quorate status` and `quorate drain` read from a node, and the output of `quorate status`.
@NullMarked
package io.quorate.server.status;

import org.jspecify.annotations.NullMarked;
