/// Node processes of an earlier release beside those of this one.
@NullMarked
package io.quorate.tests.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
