/// The encoding of versions and locks.
///
/// Three families hold the data of a key. LOCK maps the key to its [LockRecord]s. WRITE maps the key and a commit
/// timestamp, newest first, to a [WriteRecord]. DEFAULT maps the key and a start timestamp to a value that is not inside
/// its record.
@NullMarked
package io.quorate.region.format;

import org.jspecify.annotations.NullMarked;
