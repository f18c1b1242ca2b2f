/// What a node's HTTP port serves: metrics, health checks, and the console's files and JSON API.
@NullMarked
package io.quorate.server.console;

import org.jspecify.annotations.NullMarked;
