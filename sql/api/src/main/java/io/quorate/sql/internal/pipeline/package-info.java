/// What `pgwire` needs of a session beyond the stable interface.
@NullMarked
package io.quorate.sql.internal.pipeline;

import org.jspecify.annotations.NullMarked;
