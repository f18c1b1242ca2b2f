/// A cluster inside the JVM that fails on command. [io.quorate.embedded.QuorateCluster] is the entry point.
@NullMarked
package io.quorate.embedded;

import org.jspecify.annotations.NullMarked;
