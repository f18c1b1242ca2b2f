package io.quorate.raftstore.raft;

import io.quorate.raftstore.raft.Reconfiguration.Step;
import io.quorate.raftstore.raft.Script.Directive;
import io.quorate.raftstore.raft.progress.ProgressTracker;

/// The commands of the membership scripts: `simple`, `enter-joint [autoleave=true]`, `leave-joint`,
/// each with changes such as `v1 l2 r3 u4` as input. Every command takes the place of one entry in
/// an imagined log, which shows in where the progress of new members starts.
final class ConfChangeScript implements Script.Handler {
    final ProgressTracker tracker = new ProgressTracker(10, Long.MAX_VALUE);
    private long commands;

    @Override
    public String run(Directive directive) {
        long next = Math.max(commands++, 1);
        Step step =
                switch (directive.command()) {
                    case "simple" -> Step.DIRECT;
                    case "enter-joint" ->
                            directive.flag("autoleave")
                                    ? Step.ENTER_JOINT_AUTO_LEAVE
                                    : Step.ENTER_JOINT;
                    case "leave-joint" -> Step.LEAVE_JOINT;
                    default ->
                            throw new IllegalArgumentException("no command " + directive.command());
                };
        return switch (Reconfiguration.plan(
                tracker.members(), step, Transcript.parseChanges(directive.input()))) {
            case Reconfiguration.Refused reason -> "refused " + reason;
            case Reconfiguration.Accepted accepted -> {
                tracker.switchTo(accepted.members(), accepted.continuing(), next);
                yield tracker.members() + "\n" + Transcript.progress(tracker);
            }
        };
    }
}
