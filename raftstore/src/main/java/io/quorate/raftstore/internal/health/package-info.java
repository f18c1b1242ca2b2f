/// The one judgement of a cluster's health, from which `status`, `drain`, the console, the readiness
/// check and the alerts take their answers. A *group* is a region or the timestamp oracle.
@NullMarked
package io.quorate.raftstore.internal.health;

import org.jspecify.annotations.NullMarked;
