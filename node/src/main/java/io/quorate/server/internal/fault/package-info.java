/// Slow and stalled disks, slow nodes, and slow or cut links in real time, for the bank demo and the embedded cluster.
@NullMarked
package io.quorate.server.internal.fault;

import org.jspecify.annotations.NullMarked;
