/// Decides which differences between the two sides of a move the user has accepted. Start at `ConsentLedger`.
@NullMarked
package io.quorate.server.migrate.consent;

import org.jspecify.annotations.NullMarked;
