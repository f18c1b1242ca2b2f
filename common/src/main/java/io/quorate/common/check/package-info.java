/// Assertions that stay on in production. A failed one ends its statement, or stops the node.
@NullMarked
package io.quorate.common.check;

import org.jspecify.annotations.NullMarked;
