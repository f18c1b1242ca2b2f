/// The connections of subscriptions and commands to servers, through the PostgreSQL driver and with the options of libpq.
@NullMarked
package io.quorate.server.subscription;

import org.jspecify.annotations.NullMarked;
