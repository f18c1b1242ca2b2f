/// Records cluster events for the console and `quorate_internal.events`.
@NullMarked
package io.quorate.common.event;

import org.jspecify.annotations.NullMarked;
