/// The SQL shell of `quorate sql` and `quorate demo`, which also runs the scripts of `quorate start`.
@NullMarked
package io.quorate.server.cli.shell;

import org.jspecify.annotations.NullMarked;
