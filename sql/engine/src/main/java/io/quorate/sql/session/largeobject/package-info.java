/// A session's use of large objects: descriptors, snapshots and privileges.
@NullMarked
package io.quorate.sql.session.largeobject;

import org.jspecify.annotations.NullMarked;
