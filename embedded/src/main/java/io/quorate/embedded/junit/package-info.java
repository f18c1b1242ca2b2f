/// The JUnit 5 extension behind [io.quorate.embedded.junit.QuorateTest].
@NullMarked
package io.quorate.embedded.junit;

import org.jspecify.annotations.NullMarked;
