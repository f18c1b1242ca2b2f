/// What a node tells about itself and its cluster: metrics, readiness, recent load and health in words.
@NullMarked
package io.quorate.server.monitor;

import org.jspecify.annotations.NullMarked;
