/// `quorate migrate` from a live PostgreSQL 18.
@NullMarked
package io.quorate.tests.cluster.migrate;

import org.jspecify.annotations.NullMarked;
