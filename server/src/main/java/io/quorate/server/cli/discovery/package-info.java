/// How a starting process finds its cluster, its node id and the addresses of its peers.
@NullMarked
package io.quorate.server.cli.discovery;

import org.jspecify.annotations.NullMarked;
