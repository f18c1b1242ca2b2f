/// Tests of vector indexes on one node, where only builds and VACUUM maintain them.
@NullMarked
package io.quorate.sql.script.nearest;

import org.jspecify.annotations.NullMarked;
