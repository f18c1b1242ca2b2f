package io.quorate.labs;

import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;

/// What a lab runs with.
///
/// @param isRuleOff whether the lab is to turn its safety rule off
record LabRun(SimWorld world, Timeline timeline, boolean isRuleOff) {}
