/// A small HTTP/1.1 server on Netty whose handlers block, each on a virtual thread.
@NullMarked
package io.quorate.server.net.http;

import org.jspecify.annotations.NullMarked;
