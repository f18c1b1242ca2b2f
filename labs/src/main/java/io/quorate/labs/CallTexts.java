package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.internal.inspect.LoggedChange;
import io.quorate.region.internal.maintenance.MaintenanceRequest;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes the calls and log entries that concern table rows. The labs' tables have one integer as their key.
final class CallTexts {
    static final String READ_INDEX = "region-read-index";
    static final String STAGES = "stages";

    private static final ByteSlice ROWS = ByteSlice.utf8("t");
    private static final int LETTERS = 26;
    private static final int CHECKSUM_BYTES_SHOWN = 4;
    private static final int ROWS_SHOWN_MAX = 3;

    /// Numbers the transactions in the order in which they appear.
    private final Map<Timestamp, Integer> transactions = new HashMap<>();

    private Function<ByteSlice, String> columnText = CallTexts::integer;

    void showColumns(Function<ByteSlice, String> text) {
        columnText = text;
    }

    static boolean isRow(ByteSlice key) {
        return key.startsWith(ROWS);
    }

    /// Null for other traffic, such as timestamps and the catalog.
    @Nullable String request(String service, Object request) {
        return switch (request) {
            case RegionCall call -> regionRequest(call.request());
            case List<?> batch ->
                    batch.stream()
                            .map(each -> request(service, each))
                            .filter(Objects::nonNull)
                            .reduce((one, other) -> one + "; " + other)
                            .orElse(null);
            case MaintenanceRequest.Collect _ -> "Checksum of your replica?";
            case MaintenanceRequest.Rebuild _ -> "Rebuild your replica";
            default ->
                    switch (service) {
                        case READ_INDEX -> "ReadIndex: how much of the log must I apply first?";
                        case STAGES -> request.toString();
                        default -> null;
                    };
        };
    }

    /// The reply to a request that has a description.
    String reply(Object reply) {
        return switch (reply) {
            case List<?> batch -> batch.stream().map(this::reply).collect(Collectors.joining("; "));
            case RegionReply.Answer answer ->
                    answer.error() == null ? success(answer) : refusal(answer.error());
            case RegionError.NotLeader _ -> "not the leader";
            case RegionError.ServerBusy busy -> "busy: " + busy.why();
            case RegionError error -> error.getClass().getSimpleName();
            case MaintenanceRequest.Reply done ->
                    done.checksum().isEmpty()
                            ? done.status().name().toLowerCase(Locale.ROOT)
                            : "SHA-256 "
                                    + HexFormat.of()
                                            .formatHex(
                                                    done.checksum().toByteArray(),
                                                    0,
                                                    CHECKSUM_BYTES_SHOWN)
                                    + "...";
            case Long index -> index == 0 ? "refused" : "up to index " + index;
            default -> reply.toString();
        };
    }

    /// Describes what an entry of a region's log does to rows.
    String entry(ByteSlice data) {
        List<LoggedChange> changes =
                LoggedChange.in(data).stream().filter(change -> isRow(change.key())).toList();
        return changes.isEmpty() ? "no row changes" : listed(changes, this::change);
    }

    String lock(LockInfo lock) {
        return lock.kind() == LockKind.PESSIMISTIC
                ? "%s is locked by %s".formatted(row(lock.key()), name(lock.start()))
                : "%s is prewritten by %s, whose primary is %s"
                        .formatted(row(lock.key()), name(lock.start()), row(lock.primary()));
    }

    private @Nullable String regionRequest(RegionRequest request) {
        String region = "region " + request.header().region().value();
        return switch (request) {
            case RegionRequest.Get get when isRow(get.keys().getFirst()) ->
                    "Read " + rows(get.keys());
            case RegionRequest.Scan scan when isRow(scan.range().start()) -> "Scan " + region;
            case RegionRequest.RunProgram run when isRow(run.range().start()) -> "Scan " + region;
            case RegionRequest.PessimisticLock lock -> about("Lock", lock.keys(), lock.start());
            case RegionRequest.Prewrite prewrite ->
                    about(
                            prewrite.onePhase() ? "OnePhaseCommit" : "Prewrite",
                            prewrite.mutations().stream().map(Mutation::key).toList(),
                            prewrite.start());
            case RegionRequest.Validate validate ->
                    "Validate the reads of %s in %s".formatted(name(validate.start()), region);
            case RegionRequest.Commit commit -> about("Commit", commit.keys(), commit.start());
            case RegionRequest.Rollback rollback ->
                    about("Rollback", rollback.keys(), rollback.start());
            case RegionRequest.CheckTxnStatus check ->
                    about("CheckStatus at the primary", List.of(check.primary()), check.start());
            case RegionRequest.ResolveLock resolve ->
                    about(resolution(resolve.commit()), resolve.keys(), resolve.start());
            case RegionRequest.ResolveRange resolve ->
                    "%s all locks of %s in %s"
                            .formatted(resolution(resolve.commit()), name(resolve.start()), region);
            default -> null;
        };
    }

    private @Nullable String about(String verb, List<ByteSlice> keys, Timestamp start) {
        return isRow(keys.getFirst())
                ? "%s %s for %s".formatted(verb, rows(keys), name(start))
                : null;
    }

    private static String resolution(@Nullable Timestamp commit) {
        return commit == null ? "Resolve: roll back" : "Resolve: roll forward";
    }

    private String success(RegionReply.Answer answer) {
        return switch (answer) {
            case RegionReply.Values read ->
                    read.values().stream()
                            .map(value -> value == null ? "no row" : "value " + columns(value))
                            .collect(Collectors.joining(", "));
            case RegionReply.Rows scanned ->
                    scanned.rows().isEmpty()
                            ? "no rows"
                            : listed(scanned.rows(), each -> row(each.key(), each.value()));
            case RegionReply.ProgramResult _ -> "the query's result for this region";
            case RegionReply.Locked _ -> "lock granted";
            case RegionReply.Validated _ -> "no change found";
            case RegionReply.Prewritten prewritten ->
                    prewritten.committedAt() == null
                            ? "prewritten"
                            : "committed " + prewritten.committedAt();
            case RegionReply.Status status ->
                    switch (status.status()) {
                        case TxnStatus.Committed committed -> "committed " + committed.commit();
                        case TxnStatus.RolledBack _ -> "expired and rolled back";
                        case null, default -> "undecided";
                    };
            default -> "done";
        };
    }

    private String refusal(KeyError error) {
        return switch (error) {
            case KeyError.Locked(LockInfo lock) -> lock(lock);
            case KeyError.WaitTimeout(LockInfo lock) -> lock(lock);
            case KeyError.Committed(Timestamp commit) -> "already committed " + commit;
            case KeyError.WriteConflict conflict ->
                    "conflict: %s has changed %s"
                            .formatted(name(conflict.conflictStart()), row(conflict.key()));
            default -> error.getClass().getSimpleName();
        };
    }

    private String name(Timestamp start) {
        transactions.putIfAbsent(start, transactions.size());
        return "txn " + (char) ('A' + transactions.getOrDefault(start, 0) % LETTERS);
    }

    private String change(LoggedChange change) {
        String verb =
                switch (change.kind()) {
                    case LOCK -> "lock ";
                    case PREWRITE -> "prewrite ";
                    case COMMIT -> "commit ";
                    case ROLLBACK -> "roll back ";
                };
        return verb + row(change.key(), change.value());
    }

    /// Describes each row, or only counts them if they are many.
    private static <T> String listed(List<T> rows, Function<T, String> text) {
        return rows.size() > ROWS_SHOWN_MAX
                ? rows.size() + " rows"
                : rows.stream().map(text).collect(Collectors.joining(", "));
    }

    /// Describes the columns of a stored row, whose layout is in `docs/internals/storage-format.md`.
    private String columns(ByteSlice row) {
        List<String> columns = new ArrayList<>();
        ByteReader in = new ByteReader(row.slice(1));
        while (in.remaining() > 0) {
            int tag = in.getVarInt();
            if (tag == 0) {
                // The id of the row's writer comes last.
                break;
            }
            columns.add((tag & 1) == 1 ? "null" : columnText.apply(in.getBytes()));
        }
        return String.join("|", columns);
    }

    private static String integer(ByteSlice column) {
        long zigzag = new ByteReader(column).getVarLong();
        return Long.toString((zigzag >>> 1) ^ -(zigzag & 1));
    }

    private static String rows(List<ByteSlice> keys) {
        return keys.stream().map(CallTexts::row).collect(Collectors.joining(", "));
    }

    private String row(ByteSlice key, @Nullable ByteSlice value) {
        return value == null ? row(key) : row(key) + " = " + columns(value);
    }

    /// A key ends in its integer, with the sign bit inverted.
    private static String row(ByteSlice key) {
        return "row " + ((int) key.getLong(key.length() - Long.BYTES) ^ Integer.MIN_VALUE);
    }
}
