/// Compares the replicas of regions by checksum, and has stores compact their files. Any node may do so.
@NullMarked
package io.quorate.region.internal.maintenance;

import org.jspecify.annotations.NullMarked;
