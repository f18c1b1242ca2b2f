/// The messages of the lock service. Described in `docs/internals/rpc.md`.
@NullMarked
package io.quorate.sql.lock.rpc;

import org.jspecify.annotations.NullMarked;
