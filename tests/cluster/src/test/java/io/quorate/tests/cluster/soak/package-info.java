/// A long run of three node processes under load, schema changes, backups, a change feed and faults.
@NullMarked
package io.quorate.tests.cluster.soak;

import org.jspecify.annotations.NullMarked;
