package io.quorate.raftstore.raft;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.membership.ConfChange.Change;
import io.quorate.raftstore.raft.membership.ConfChange.ChangeKind;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.progress.Progress;
import io.quorate.raftstore.raft.progress.ProgressTracker;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Formats values for scenario files. A record is its name and its components, without those that are zero, false or
/// empty, so a new message or field appears without a change here. An entry is `index@term` and its payload.
final class Transcript {
    private Transcript() {}

    static String of(Object value) {
        return switch (value) {
            case Entry entry -> (entry.index() + "@" + entry.term() + " " + payload(entry)).strip();
            case ByteSlice bytes -> bytes.toUtf8();
            case List<?> list -> list.stream().map(Transcript::of).toList().toString();
            case Change change -> change.kind() + " " + change.peer();
            case Record record -> record.getClass().getSimpleName() + components(record);
            default -> value.toString();
        };
    }

    static String progress(ProgressTracker tracker) {
        List<String> lines = new ArrayList<>();
        tracker.progress()
                .forEach((peer, progress) ->
                        lines.add(
                                "peer %d match=%d next=%d flow=%s unacknowledged=%d allowance=%s active=%s voter=%s"
                                        .formatted(
                                                peer,
                                                progress.match(),
                                                progress.next(),
                                                flow(progress),
                                                progress.appendsInFlight(),
                                                progress.allowance(),
                                                progress.isActive(),
                                                tracker.isVoter(peer))));
        return String.join("\n", lines);
    }

    private static String flow(Progress progress) {
        if (progress.awaitsSnapshot()) {
            return "snapshot";
        }
        return progress.isPipelining() ? "pipeline" : "probe";
    }

    private static String payload(Entry entry) {
        if (entry.kind() == EntryKind.NORMAL) {
            return of(entry.data());
        }
        ConfChange change = ConfChange.decode(entry.data());
        return change.leavesJoint() ? "LEAVE_JOINT" : of(change.changes());
    }

    private static String components(Record record) {
        List<String> shown = new ArrayList<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            String name = component.getName();
            try {
                String text = of(component.getAccessor().invoke(record));
                if (!Set.of("from", "to").contains(name)
                        && !Set.of("", "0", "false", "[]").contains(text)) {
                    shown.add(text.equals("true") ? name : name + "=" + text);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + component, e);
            }
        }
        return "(" + String.join(" ", shown) + ")";
    }

    /// Changes such as `v1 l2 r3 u4`.
    static List<Change> parseChanges(String text) {
        List<Change> changes = new ArrayList<>();
        for (String word : text.strip().split("\\s+")) {
            if (!word.isEmpty()) {
                ChangeKind kind =
                        switch (word.charAt(0)) {
                            case 'v' -> ChangeKind.ADD_VOTER;
                            case 'l' -> ChangeKind.ADD_LEARNER;
                            case 'r' -> ChangeKind.REMOVE;
                            case 'u' -> ChangeKind.UPDATE;
                            default -> throw new IllegalArgumentException("unknown: " + word);
                        };
                changes.add(new Change(kind, Long.parseLong(word.substring(1))));
            }
        }
        return changes;
    }
}
