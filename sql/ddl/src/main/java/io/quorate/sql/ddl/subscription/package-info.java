/// The statements on subscriptions, and their stored state.
@NullMarked
package io.quorate.sql.ddl.subscription;

import org.jspecify.annotations.NullMarked;
