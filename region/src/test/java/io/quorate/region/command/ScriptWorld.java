package io.quorate.region.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.HeldLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeScan;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.Retention;
import io.quorate.region.mvcc.SpanCheck;
import io.quorate.region.mvcc.Uncached;
import io.quorate.region.mvcc.VersionScan;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One region without Raft: runs the commands of a script on an engine in memory and shows what they
/// answer and what they leave behind.
final class ScriptWorld {
    private static final RegionHeader HEADER =
            new RegionHeader(new RegionId(2), new RegionEpoch(1, 1));

    private final VersionEngine engine = new VersionEngine(new MemoryEngine(new MemoryStorage()));
    private final HeldLocks held;
    private Retention retention = Retention.ALL;
    private RegionFaults faults = RegionFaults.NONE;

    /// What the leader knows from `decide`, until `new_leader`.
    private DecidedLocks decided = DecidedLocks.NONE;

    /// @param held where pessimistic locks go that have room there
    ScriptWorld(HeldLocks held) {
        this.held = held;
    }

    /// The lines a command prints.
    List<String> run(String text) {
        ScriptLine line = new ScriptLine(text);
        return switch (line.name()) {
            case "prewrite" -> write(prewrite(line));
            case "lock" -> write(pessimisticLock(line));
            case "pessimistic_rollback" ->
                    write(
                            new PessimisticRollbackCommand(
                                    new RegionRequest.PessimisticRollback(
                                            HEADER,
                                            line.keys(),
                                            line.time("start"),
                                            line.time("for_update"),
                                            line.has("keep")
                                                    ? RowLock.valueOf(line.text("keep"))
                                                    : null)));
            case "commit" ->
                    write(
                            new CommitCommand(
                                    new RegionRequest.Commit(
                                            HEADER,
                                            line.keys(),
                                            line.time("start"),
                                            line.time("commit"))));
            case "rollback" ->
                    write(
                            new RollbackCommand(
                                    new RegionRequest.Rollback(
                                            HEADER,
                                            line.keys(),
                                            line.time("start"),
                                            line.has("protect"))));
            case "check_txn_status" -> write(checkTxnStatus(line));
            case "check_secondaries" ->
                    write(
                            new CheckSecondaryLocksCommand(
                                    new RegionRequest.CheckSecondaryLocks(
                                            HEADER,
                                            line.keys(),
                                            line.time("start"),
                                            Timestamp.ZERO,
                                            line.has("rollback_if_missing"))));
            case "store_lock" -> {
                EngineBatch batch = new EngineBatch();
                batch.put(
                        Family.LOCK,
                        line.key("key"),
                        ByteSlice.wrap(HexFormat.of().parseHex(line.text("hex"))));
                engine.write(batch);
                yield List.of();
            }
            case "validate" -> validate(line);
            case "resolve" ->
                    write(
                            new ResolveLockCommand(
                                    new RegionRequest.ResolveLock(
                                            HEADER,
                                            line.keys(),
                                            line.time("start"),
                                            line.timeOrNull("commit"))));
            case "heartbeat" ->
                    write(
                            new TxnHeartbeatCommand(
                                    new RegionRequest.TxnHeartbeat(
                                            HEADER,
                                            line.key("primary"),
                                            line.time("start"),
                                            line.number("ttl", 0))));
            case "safe_point" -> {
                retention = retention.raised(line.time("at"), false);
                yield List.of("ok");
            }
            case "close_generation" -> {
                engine.beginGeneration(Timestamp.ZERO);
                yield List.of();
            }
            case "collect" -> collect(line);
            case "get" -> get(line);
            case "scan" -> scan(line);
            case "scan_each" -> scanEach(line);
            case "export" -> export(line);
            case "decide" -> {
                decided = commits(line, "locks");
                yield List.of();
            }
            case "new_leader" -> {
                decided = DecidedLocks.NONE;
                yield List.of();
            }
            case "break" -> {
                faults =
                        new RegionFaults(
                                false, Set.of(RegionFaults.Rule.valueOf(line.text("rule"))));
                yield List.of();
            }
            case "state" -> state();
            default -> throw new IllegalArgumentException("no such command: " + line.name());
        };
    }

    /// Expires the generations that `close_generation` has closed before the timestamp.
    private List<String> collect(ScriptLine line) {
        retention = retention.raised(line.time("at"), true);
        return List.of(Converted.expire(engine, retention.collected()) + " deleted");
    }

    private List<String> validate(ScriptLine line) {
        List<KeyRange> spans = List.of(new KeyRange(line.key("from"), line.key("to")));
        Timestamp start = line.time("start");
        try (EngineSnapshot snapshot = engine.snapshot()) {
            return List.of(
                    show(
                            SpanCheck.run(
                                    SkippingSnapshot.plain(snapshot),
                                    KeyRange.ALL,
                                    new RegionRequest.Validate(
                                            HEADER,
                                            spans,
                                            start,
                                            line.time("snapshot", start),
                                            line.time("commit"),
                                            List.of()),
                                    decided)));
        }
    }

    /// Shows only whether a lock blocks a backup.
    private List<String> export(ScriptLine line) {
        ReadView view = view(line).with(DecidedLocks.NONE);
        VersionQuery query =
                new VersionQuery(KeyRange.ALL, Timestamp.ZERO, view.read(), false, 1 << 20);
        try (EngineSnapshot snapshot = engine.snapshot()) {
            KeyError error =
                    VersionScan.scan(snapshot, query, KeyRange.ALL, view, () -> ChangedKeys.NONE)
                            .error();
            return List.of(error == null ? "ok" : show(error));
        }
    }

    /// `key:start:commit,...`
    private static List<Dependency> versions(ScriptLine line, String word) {
        List<Dependency> versions = new ArrayList<>();
        if (line.has(word)) {
            for (String version : line.text(word).split(",")) {
                String[] parts = version.split(":");
                versions.add(
                        new Dependency(
                                ByteSlice.utf8(parts[0]),
                                ScriptLine.parseTime(parts[1]),
                                ScriptLine.parseTime(parts[2]),
                                false));
            }
        }
        return versions;
    }

    private static DecidedLocks commits(ScriptLine line, String word) {
        TreeMap<ByteSlice, List<CommittedTxn>> byKey = new TreeMap<>();
        for (Dependency version : versions(line, word)) {
            byKey.computeIfAbsent(version.key(), _ -> new ArrayList<>())
                    .add(new CommittedTxn(version.start(), version.commit()));
        }
        return new DecidedLocks(byKey);
    }

    private List<String> write(WriteCommand command) {
        RegionReply.Answer refusal = command.refusalAt(retention.safePoint());
        if (refusal != null) {
            return List.of(show(refusal));
        }
        try (EngineSnapshot snapshot = engine.snapshot();
                MvccReader reader =
                        new MvccReader(snapshot, KeyRange.ALL, retention, held, faults)) {
            DecidedWrites commits = DecidedWrites.assume(decided, reader);
            WriteCommand.Outcome outcome = command.evaluate(reader);
            if (!outcome.writes().isEmpty() || command.resolvesLocks()) {
                engine.write(commits.followedBy(outcome.writes()));
            }
            outcome.held().forEach(held::change);
            boolean hasQueued =
                    command instanceof PrewriteCommand prewrite
                            && !prewrite.predecessors().isEmpty();
            return List.of(
                    show(outcome.reply())
                            + (hasQueued
                                    ? " behind "
                                            + ((PrewriteCommand) command)
                                                    .predecessors().stream()
                                                            .map(ScriptLine::show)
                                                            .toList()
                                    : ""));
        }
    }

    private static WriteCommand prewrite(ScriptLine line) {
        Timestamp start = line.time("start");
        List<Mutation> mutations = new ArrayList<>();
        for (Map.Entry<String, List<String>> word : line.words().entrySet()) {
            for (String text : word.getValue()) {
                LockKind kind =
                        switch (word.getKey()) {
                            case "put", "insert" -> LockKind.PUT;
                            case "delete" -> LockKind.DELETE;
                            case "lock" -> LockKind.LOCK;
                            default -> null;
                        };
                if (kind != null) {
                    mutations.add(mutation(kind, word.getKey().equals("insert"), text, start));
                }
            }
        }
        return new PrewriteCommand(
                new RegionRequest.Prewrite(
                        HEADER,
                        mutations,
                        line.key("primary"),
                        start,
                        line.time("for_update", Timestamp.ZERO),
                        line.number("ttl", 3000),
                        line.has("one_phase"),
                        line.time("max_commit", Timestamp.MAX),
                        line.has("async")
                                ? CommitProtocol.ASYNC
                                : line.has("validated")
                                        ? CommitProtocol.VALIDATED
                                        : CommitProtocol.TWO_PHASE,
                        line.has("keys") ? line.keys() : List.of(),
                        0),
                new BitSet(),
                versions(line, "depends"),
                commits(line, "pending"),
                line.time("max_read", Timestamp.ZERO),
                line.has("ignore_locks"));
    }

    /// `key[:value][,pessimistic][,floor=N][,mode=MODE]`
    private static Mutation mutation(
            LockKind kind, boolean mustNotExist, String text, Timestamp start) {
        String[] parts = text.split(",");
        int colon = parts[0].indexOf(':');
        String key = colon < 0 ? parts[0] : parts[0].substring(0, colon);
        ByteSlice value =
                colon < 0 ? ByteSlice.EMPTY : ScriptLine.parseValue(parts[0].substring(colon + 1));
        boolean pessimistic = false;
        Timestamp floor = start;
        RowLock mode = RowLock.of(kind);
        for (int i = 1; i < parts.length; i++) {
            if (parts[i].equals("pessimistic")) {
                pessimistic = true;
            } else if (parts[i].startsWith("mode=")) {
                mode = RowLock.valueOf(parts[i].substring("mode=".length()));
            } else if (parts[i].startsWith("floor=")) {
                floor = ScriptLine.parseTime(parts[i].substring("floor=".length()));
            } else {
                throw new IllegalArgumentException("no such part of a mutation: " + parts[i]);
            }
        }
        return new Mutation(
                kind, ByteSlice.utf8(key), value, mustNotExist, pessimistic, floor, mode);
    }

    private static WriteCommand pessimisticLock(ScriptLine line) {
        return new PessimisticLockCommand(
                new RegionRequest.PessimisticLock(
                        HEADER,
                        line.keys(),
                        line.key("primary"),
                        line.time("start"),
                        line.time("for_update", line.time("start")),
                        line.number("ttl", 3000),
                        0,
                        line.has("must_not_exist"),
                        line.has("newest"),
                        line.has("return_values"),
                        RowLock.valueOf(line.text("mode", "UPDATE")),
                        line.has("upgraded")
                                ? new HeldLock(
                                        RowLock.valueOf(line.text("upgraded")), line.time("start"))
                                : null),
                false,
                DecidedLocks.NONE);
    }

    private static WriteCommand checkTxnStatus(ScriptLine line) {
        return new CheckTxnStatusCommand(
                new RegionRequest.CheckTxnStatus(
                        HEADER,
                        line.key("primary"),
                        line.time("start"),
                        line.time("caller", Timestamp.ZERO),
                        line.time("now", line.time("start")),
                        line.has("rollback_if_missing"),
                        line.has("resolving_pessimistic")));
    }

    private List<String> get(ScriptLine line) {
        ReadView view = view(line);
        List<String> out = new ArrayList<>();
        try (EngineSnapshot snapshot = engine.snapshot();
                MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
            for (ByteSlice key : line.keys()) {
                MvccReader.Seen seen = reader.look(key, view);
                assertThat(Uncached.fromHead(snapshot, key, view)).isEqualTo(seen);
                if (seen.blocking() != null) {
                    out.add("blocked by " + show(seen.blocking()));
                    continue;
                }
                ByteSlice value = seen.value();
                out.add(
                        key.toUtf8()
                                + (value == null ? " is absent" : "=" + ScriptLine.show(value)));
            }
        }
        return out;
    }

    private List<String> scan(ScriptLine line) {
        KeyRange range =
                new KeyRange(
                        ByteSlice.utf8(line.text("from", "")),
                        line.has("to") ? line.key("to") : null);
        int limit = (int) line.number("limit", Integer.MAX_VALUE);
        int bytesMax = (int) line.number("bytes", Integer.MAX_VALUE);
        RangeScan.Page page;
        try (EngineSnapshot snapshot = engine.snapshot()) {
            page =
                    RangeScan.scan(
                            SkippingSnapshot.plain(snapshot),
                            range,
                            line.has("reverse"),
                            limit,
                            bytesMax,
                            view(line));
        }
        return show(page);
    }

    private List<String> scanEach(ScriptLine line) {
        List<KeyRange> ranges = new ArrayList<>();
        for (String range : line.text("ranges").split(",")) {
            String[] ends = range.split("-");
            ranges.add(new KeyRange(ByteSlice.utf8(ends[0]), ByteSlice.utf8(ends[1])));
        }
        int limit = (int) line.number("limit", Integer.MAX_VALUE);
        int bytesMax = (int) line.number("bytes", Integer.MAX_VALUE);
        try (EngineSnapshot snapshot = engine.snapshot()) {
            return show(
                    Uncached.scanEach(
                            SkippingSnapshot.plain(snapshot), ranges, limit, bytesMax, view(line)));
        }
    }

    private static List<String> show(RangeScan.Page page) {
        List<String> out = new ArrayList<>();
        if (page.blocking() != null) {
            out.add("blocked by " + show(page.blocking()));
        }
        page.rows()
                .forEach(row -> out.add(row.key().toUtf8() + "=" + ScriptLine.show(row.value())));
        out.add(
                page.resumeAt() == null
                        ? "end"
                        : "resume at " + page.resumeAt().toUtf8().replace("\0", "\\0"));
        return out;
    }

    private ReadView view(ScriptLine line) {
        List<Timestamp> resolved = new ArrayList<>();
        if (line.has("resolved")) {
            for (String start : line.text("resolved").split(",")) {
                resolved.add(ScriptLine.parseTime(start));
            }
        }
        List<CommittedTxn> committed = new ArrayList<>();
        if (line.has("committed")) {
            for (String txn : line.text("committed").split(",")) {
                String[] times = txn.split(":");
                committed.add(
                        new CommittedTxn(
                                ScriptLine.parseTime(times[0]), ScriptLine.parseTime(times[1])));
            }
        }
        return new ReadView(
                line.time("read"),
                resolved,
                committed,
                new RegionFaults(line.has("ignore_locks"), faults.disabled()),
                decided,
                line.time("awaited", Timestamp.MAX));
    }

    private List<String> state() {
        SortedMap<LockInfo, String> locked =
                new TreeMap<>(Comparator.comparing(LockInfo::key).thenComparing(LockInfo::start));
        held.in(KeyRange.ALL, _ -> true).forEach(lock -> locked.put(lock, "lock " + show(lock)));
        List<String> out = new ArrayList<>();
        try (EngineSnapshot snapshot = engine.snapshot()) {
            try (EngineSnapshot.Cursor locks = all(snapshot, Family.LOCK)) {
                for (locks.seekToFirst(); locks.valid(); locks.next()) {
                    for (LockRecord lock : LockRecord.decodeAll(locks.value())) {
                        LockInfo info = lock.info(locks.key());
                        assertThat(
                                        locked.put(
                                                info,
                                                "lock "
                                                        + show(info)
                                                        + value(lock.shortValue())
                                                        + place(lock)))
                                .as("a transaction has one lock on a key")
                                .isNull();
                    }
                }
            }
            out.addAll(locked.values());
            try (EngineSnapshot.Cursor writes = all(snapshot, Family.WRITE)) {
                for (writes.seekToFirst(); writes.valid(); writes.next()) {
                    WriteRecord record = WriteRecord.decode(writes.value());
                    out.add(
                            "write "
                                    + VersionKey.userKey(writes.key()).toUtf8()
                                    + " at "
                                    + ScriptLine.show(VersionKey.timestamp(writes.key()))
                                    + " "
                                    + record.kind()
                                    + " start="
                                    + ScriptLine.show(record.start())
                                    + record.sharers().stream()
                                            .map(sharer -> "," + ScriptLine.show(sharer))
                                            .collect(Collectors.joining())
                                    + (record.protectedRollback() ? " protected" : "")
                                    + value(record.shortValue()));
                }
            }
            try (EngineSnapshot.Cursor values = all(snapshot, Family.DEFAULT)) {
                for (values.seekToFirst(); values.valid(); values.next()) {
                    out.add(
                            "value "
                                    + VersionKey.userKey(values.key()).toUtf8()
                                    + " of "
                                    + ScriptLine.show(VersionKey.timestamp(values.key()))
                                    + value(values.value()));
                }
            }
        }
        return out.isEmpty() ? List.of("nothing") : out;
    }

    private static String place(LockRecord lock) {
        Timestamp floor = lock.queueFloor();
        return floor == null ? "" : " queued floor=" + ScriptLine.show(floor);
    }

    private static EngineSnapshot.Cursor all(EngineSnapshot snapshot, Family family) {
        return snapshot.cursor(family, ByteSlice.EMPTY, null);
    }

    private static String value(@Nullable ByteSlice value) {
        return value == null ? "" : " =" + ScriptLine.show(value);
    }

    private static String show(RegionReply.Answer answer) {
        KeyError error = answer.error();
        if (error != null) {
            return show(error);
        }
        return switch (answer) {
            case RegionReply.Prewritten prewritten ->
                    prewritten.committedAt() == null
                            ? "prewritten min_commit=" + ScriptLine.show(prewritten.minCommit())
                            : "committed at " + ScriptLine.show(prewritten.committedAt());
            case RegionReply.Locked locked -> {
                StringBuilder text = new StringBuilder("locked");
                for (ByteSlice value : locked.values()) {
                    text.append(value == null ? " absent" : " =" + ScriptLine.show(value));
                }
                yield text.toString();
            }
            case RegionReply.Done _, RegionReply.Validated _ -> "ok";
            case RegionReply.Status status -> show(status.status());
            case RegionReply.Values _,
                    RegionReply.Rows _,
                    RegionReply.Locks _,
                    RegionReply.Split _,
                    RegionReply.Collected _,
                    RegionReply.Resolved _,
                    RegionReply.Exported _,
                    RegionReply.Pages _,
                    RegionReply.Loaded _,
                    RegionReply.ProgramResult _ ->
                    throw new IllegalArgumentException("no command answers " + answer);
        };
    }

    private static String show(@Nullable TxnStatus status) {
        return switch (status) {
            case null -> throw new IllegalArgumentException("a status without an error is given");
            case TxnStatus.Live live ->
                    "live min_commit="
                            + ScriptLine.show(live.minCommit())
                            + " ttl="
                            + live.lock().ttlMillis();
            case TxnStatus.Committed committed ->
                    "committed at " + ScriptLine.show(committed.commit());
            case TxnStatus.Async async ->
                    "async min_commit="
                            + ScriptLine.show(async.lock().minCommit())
                            + " secondaries="
                            + async.secondaries().stream().map(ByteSlice::toUtf8).toList();
            case TxnStatus.Queued queued -> "queued behind " + show(queued.first());
            case TxnStatus.RolledBack _ -> "rolled back";
            case TxnStatus.PessimisticLockGone _ -> "pessimistic lock gone";
            case TxnStatus.Missing _ -> "missing";
        };
    }

    private static String show(KeyError error) {
        return switch (error) {
            case KeyError.Locked locked -> "error: locked by " + show(locked.lock());
            case KeyError.WriteConflict conflict ->
                    "error: write conflict on "
                            + conflict.key().toUtf8()
                            + " with commit "
                            + ScriptLine.show(conflict.conflictCommit())
                            + " of "
                            + ScriptLine.show(conflict.conflictStart());
            case KeyError.AlreadyExists exists ->
                    "error: " + exists.key().toUtf8() + " already exists";
            case KeyError.PessimisticLockNotFound lost ->
                    "error: pessimistic lock on " + lost.key().toUtf8() + " not found";
            case KeyError.RolledBack rolledBack ->
                    "error: rolled back on " + rolledBack.key().toUtf8();
            case KeyError.Committed committed ->
                    "error: committed at " + ScriptLine.show(committed.commit());
            case KeyError.CommitTooEarly early ->
                    "error: commit on "
                            + early.key().toUtf8()
                            + " too early, least "
                            + ScriptLine.show(early.minCommit());
            case KeyError.CommitTooLate late ->
                    "error: commit would lie after " + ScriptLine.show(late.maxCommit());
            case KeyError.LockNotFound missing ->
                    "error: lock on " + missing.key().toUtf8() + " not found";
            case KeyError.TooOld old ->
                    "error: too old, safe point " + ScriptLine.show(old.safePoint());
            case KeyError.WaitTimeout timeout ->
                    "error: waited too long for " + show(timeout.lock());
        };
    }

    private static String show(LockInfo lock) {
        return lock.key().toUtf8()
                + " "
                + lock.kind()
                + " start="
                + ScriptLine.show(lock.start())
                + " primary="
                + lock.primary().toUtf8()
                + " ttl="
                + lock.ttlMillis()
                + " for_update="
                + ScriptLine.show(lock.forUpdate())
                + " min_commit="
                + ScriptLine.show(lock.minCommit())
                + (lock.mode() == RowLock.of(lock.kind()) ? "" : " " + lock.mode())
                + (lock.sharers().isEmpty() ? "" : " and " + lock.sharers());
    }
}
