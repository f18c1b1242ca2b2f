/// For tests and simulations: an engine in memory that crashes and waits like the real one.
@NullMarked
package io.quorate.region.testing;

import org.jspecify.annotations.NullMarked;
