/// Bulk loads: pages of sorted rows that each region commits in one step.
@NullMarked
package io.quorate.txn.load;

import org.jspecify.annotations.NullMarked;
