/// The formatter, Error Prone, NullAway and the linters of scripts, as tests.
@NullMarked
package io.quorate.tests.lint;

import org.jspecify.annotations.NullMarked;
