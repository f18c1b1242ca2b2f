/// Requests and replies as bytes, for the way between processes.
@NullMarked
package io.quorate.region.codec;

import org.jspecify.annotations.NullMarked;
