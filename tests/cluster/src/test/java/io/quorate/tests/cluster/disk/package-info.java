/// Node processes whose data directories are full, lost, corrupt or unsuitable.
@NullMarked
package io.quorate.tests.cluster.disk;

import org.jspecify.annotations.NullMarked;
