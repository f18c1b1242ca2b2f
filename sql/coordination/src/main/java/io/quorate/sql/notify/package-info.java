/// LISTEN and NOTIFY. A transaction stores its notifications as one more row, so they exist exactly if it
/// commits. Each node that has listeners reads the new rows and queues them for its sessions.
@NullMarked
package io.quorate.sql.notify;

import org.jspecify.annotations.NullMarked;
