/// Reads and records the commands, routes and metrics of releases.
@NullMarked
package io.quorate.server.released;

import org.jspecify.annotations.NullMarked;
