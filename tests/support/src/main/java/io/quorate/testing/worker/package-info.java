/// The main classes of the JVMs in which the runner lists and executes tests.
@NullMarked
package io.quorate.testing.worker;

import org.jspecify.annotations.NullMarked;
