/// What the tests of all modules share: the tags of the tiers, seeds, and external programs.
@NullMarked
package io.quorate.testing;

import org.jspecify.annotations.NullMarked;
