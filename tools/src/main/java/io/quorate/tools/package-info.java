/// What the programs of the command line share.
@NullMarked
package io.quorate.tools;

import org.jspecify.annotations.NullMarked;
