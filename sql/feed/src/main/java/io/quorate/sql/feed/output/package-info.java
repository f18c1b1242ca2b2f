/// The change log as the messages of PostgreSQL's `pgoutput` plugin, and the stream that carries them.
@NullMarked
package io.quorate.sql.feed.output;

import org.jspecify.annotations.NullMarked;
