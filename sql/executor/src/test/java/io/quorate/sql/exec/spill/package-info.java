/// Tests of what running queries hold.
@NullMarked
package io.quorate.sql.exec.spill;

import org.jspecify.annotations.NullMarked;
