/// Runs the commands of the guides in `docs/guides`.
@NullMarked
package io.quorate.tests.cluster.guides;

import org.jspecify.annotations.NullMarked;
