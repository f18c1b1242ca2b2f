/// The queue in which threads wait for permits to use a limited resource.
@NullMarked
package io.quorate.common.limit;

import org.jspecify.annotations.NullMarked;
