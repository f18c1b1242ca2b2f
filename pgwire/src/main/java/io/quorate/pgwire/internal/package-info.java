/// Finds out where a connection comes from, for the SQL port and the HTTP port alike.
@NullMarked
package io.quorate.pgwire.internal;

import org.jspecify.annotations.NullMarked;
