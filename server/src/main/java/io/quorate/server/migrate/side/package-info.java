/// Access to the two sides of a migration: connections, dumps and tables.
@NullMarked
package io.quorate.server.migrate.side;

import org.jspecify.annotations.NullMarked;
