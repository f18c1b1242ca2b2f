/// The rules by which nodes join and leave, and by which the cluster version rises. Pure.
@NullMarked
package io.quorate.tso.nodes;

import org.jspecify.annotations.NullMarked;
