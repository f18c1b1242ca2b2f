/// The connections of subscriptions to their publishers, through the PostgreSQL driver.
@NullMarked
package io.quorate.server.subscription;

import org.jspecify.annotations.NullMarked;
