/// The input of placement: what stores report about their groups, load and liveness.
@NullMarked
package io.quorate.raftstore.placement.report;

import org.jspecify.annotations.NullMarked;
