/// The program behind `tests/run`. It starts before Maven has fetched any library, so it uses only the JDK.
@NullMarked
package io.quorate.testing.runner;

import org.jspecify.annotations.NullMarked;
