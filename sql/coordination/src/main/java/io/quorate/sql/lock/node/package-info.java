/// A node's own claims, its lease, and their exchange with the host.
@NullMarked
package io.quorate.sql.lock.node;

import org.jspecify.annotations.NullMarked;
