/// Runs subscriptions: the initial copy, and the stream of transactions. See `docs/internals/subscriptions.md`.
@NullMarked
package io.quorate.sql.subscription;

import org.jspecify.annotations.NullMarked;
