/// The formatter, Error Prone and NullAway, as tests.
@NullMarked
package io.quorate.tests.lint;

import org.jspecify.annotations.NullMarked;
