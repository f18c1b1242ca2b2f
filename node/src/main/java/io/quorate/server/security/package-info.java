/// The certificates of a cluster: making them, and loading them for TLS.
@NullMarked
package io.quorate.server.security;

import org.jspecify.annotations.NullMarked;
