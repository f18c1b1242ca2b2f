/// How much of its machine a node uses.
@NullMarked
package io.quorate.common.env.usage;

import org.jspecify.annotations.NullMarked;
