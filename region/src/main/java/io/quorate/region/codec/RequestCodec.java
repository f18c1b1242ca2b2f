package io.quorate.region.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.mvcc.LockCodes;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Requests: version, number of the kind, header, fields in the order of the record.
final class RequestCodec implements Codec<RegionRequest> {
    private static final int GET = 1;
    private static final int SCAN = 2;
    private static final int PREWRITE = 3;
    private static final int PESSIMISTIC_LOCK = 4;
    private static final int PESSIMISTIC_ROLLBACK = 5;
    private static final int COMMIT = 6;
    private static final int ROLLBACK = 7;
    private static final int CHECK_TXN_STATUS = 8;
    private static final int RESOLVE_LOCK = 9;
    private static final int TXN_HEARTBEAT = 10;
    private static final int SCAN_LOCKS = 11;
    private static final int SPLIT = 12;
    private static final int TRANSFER_LEADER = 13;
    private static final int COLLECT = 14;
    private static final int DESTROY = 15;
    private static final int RUN_PROGRAM = 16;
    private static final int RESOLVE_RANGE = 17;

    /// As [#GET], with a bound on the bytes of the answer.
    private static final int GET_SOME = 18;

    private static final int SCAN_EACH = 19;

    /// Before a read that knows of committed transactions: these, and then the read.
    private static final int KNOWING = 20;

    private static final int VALIDATE = 24;
    private static final int CHECK_SECONDARY_LOCKS = 25;
    private static final int EXPORT = 26;
    private static final int INGEST = 27;
    private static final int LOAD = 28;

    @Override
    public void write(RegionRequest request, ByteWriter out) {
        out.putByte(VersionedCodec.VERSION);
        List<CommittedTxn> committed = committed(request);
        if (!committed.isEmpty()) {
            out.putByte(KNOWING);
            RegionCodecs.putList(committed, out, RequestCodec::putCommitted);
        }
        out.putByte(number(request));
        RegionCodecs.putRegionId(request.header().region(), out);
        RegionCodecs.putEpoch(request.header().epoch(), out);
        switch (request) {
            case RegionRequest.Get get -> {
                RegionCodecs.putList(get.keys(), out, RegionCodecs::putBytes);
                RegionCodecs.putTime(get.read(), out);
                RegionCodecs.putList(get.resolved(), out, RegionCodecs::putTime);
                if (number(get) == GET_SOME) {
                    out.putVarInt(get.bytesMax());
                }
            }
            case RegionRequest.Scan scan -> putScan(scan, out);
            case RegionRequest.ScanEach scan -> {
                RegionCodecs.putList(scan.ranges(), out, RegionCodecs::putRange);
                out.putVarInt(scan.limit());
                out.putVarInt(scan.bytesMax());
                RegionCodecs.putTime(scan.read(), out);
                RegionCodecs.putList(scan.resolved(), out, RegionCodecs::putTime);
            }
            case RegionRequest.RunProgram run -> putRunProgram(run, out);
            case RegionRequest.Prewrite prewrite -> putPrewrite(prewrite, out);
            case RegionRequest.PessimisticLock lock -> putPessimisticLock(lock, out);
            case RegionRequest.PessimisticRollback rollback -> {
                RegionCodecs.putList(rollback.keys(), out, RegionCodecs::putBytes);
                RegionCodecs.putTime(rollback.start(), out);
                RegionCodecs.putTime(rollback.forUpdate(), out);
                RegionCodecs.putOptional(rollback.keep(), out, LockCodes::putMode);
            }
            case RegionRequest.Validate validate -> putValidate(validate, out);
            case RegionRequest.CheckSecondaryLocks check -> putCheckSecondaryLocks(check, out);
            case RegionRequest.Commit commit -> {
                RegionCodecs.putList(commit.keys(), out, RegionCodecs::putBytes);
                RegionCodecs.putTime(commit.start(), out);
                RegionCodecs.putTime(commit.commit(), out);
            }
            case RegionRequest.Rollback rollback -> {
                RegionCodecs.putList(rollback.keys(), out, RegionCodecs::putBytes);
                RegionCodecs.putTime(rollback.start(), out);
                out.putBoolean(rollback.protect());
            }
            case RegionRequest.CheckTxnStatus check -> putCheckTxnStatus(check, out);
            case RegionRequest.ResolveLock resolve -> {
                RegionCodecs.putList(resolve.keys(), out, RegionCodecs::putBytes);
                RegionCodecs.putTime(resolve.start(), out);
                RegionCodecs.putOptional(resolve.commit(), out, RegionCodecs::putTime);
            }
            case RegionRequest.Export export -> {
                export.query().write(out);
                RegionCodecs.putList(export.resolved(), out, RegionCodecs::putTime);
            }
            case RegionRequest.Load load -> {
                out.putBytes(load.page().bytes());
                out.putBytes(load.page().last());
                RegionCodecs.putTime(load.start(), out);
                out.putBoolean(load.isShared());
            }
            case RegionRequest.Ingest ingest -> {
                out.putBytes(ingest.page().bytes());
                RegionCodecs.putTime(ingest.start(), out);
                RegionCodecs.putTime(ingest.sent(), out);
            }
            case RegionRequest.ResolveRange resolve -> {
                RegionCodecs.putRange(resolve.range(), out);
                RegionCodecs.putTime(resolve.start(), out);
                RegionCodecs.putOptional(resolve.commit(), out, RegionCodecs::putTime);
            }
            case RegionRequest.TxnHeartbeat heartbeat -> {
                out.putBytes(heartbeat.primary());
                RegionCodecs.putTime(heartbeat.start(), out);
                out.putVarLong(heartbeat.ttlMillis());
            }
            case RegionRequest.ScanLocks scan -> {
                RegionCodecs.putRange(scan.range(), out);
                RegionCodecs.putTime(scan.max(), out);
                out.putVarInt(scan.limit());
            }
            case RegionRequest.Split split -> {
                RegionCodecs.putList(split.at(), out, RegionCodecs::putBytes);
                RegionCodecs.putList(split.newRegions(), out, RegionCodecs::putRegionId);
            }
            case RegionRequest.TransferLeader transfer ->
                    RegionCodecs.putNode(transfer.target(), out);
            case RegionRequest.Collect collect -> {
                RegionCodecs.putTime(collect.safePoint(), out);
                out.putBoolean(collect.sweep());
            }
            case RegionRequest.Destroy destroy -> RegionCodecs.putRange(destroy.range(), out);
        }
    }

    @Override
    public RegionRequest read(ByteReader in) {
        VersionedCodec.expectVersion(in);
        int first = in.getByte();
        List<CommittedTxn> committed =
                first == KNOWING ? RegionCodecs.getList(in, RequestCodec::getCommitted) : List.of();
        int number = first == KNOWING ? in.getByte() : first;
        RegionHeader header =
                new RegionHeader(RegionCodecs.getRegionId(in), RegionCodecs.getEpoch(in));
        return switch (number) {
            case GET, GET_SOME -> getGet(header, in, number == GET_SOME, committed);
            case SCAN -> getScan(header, in, committed);
            case SCAN_EACH ->
                    new RegionRequest.ScanEach(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getRange),
                            in.getVarInt(),
                            in.getVarInt(),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getList(in, RegionCodecs::getTime));
            case PREWRITE -> getPrewrite(header, in);
            case PESSIMISTIC_LOCK -> getPessimisticLock(header, in);
            case PESSIMISTIC_ROLLBACK ->
                    new RegionRequest.PessimisticRollback(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getBytes),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getOptional(in, LockCodes::getMode));
            case VALIDATE -> getValidate(header, in);
            case CHECK_SECONDARY_LOCKS -> getCheckSecondaryLocks(header, in);
            case COMMIT ->
                    new RegionRequest.Commit(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getBytes),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getTime(in));
            case ROLLBACK ->
                    new RegionRequest.Rollback(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getBytes),
                            RegionCodecs.getTime(in),
                            in.getBoolean());
            case CHECK_TXN_STATUS -> getCheckTxnStatus(header, in);
            case RESOLVE_LOCK ->
                    new RegionRequest.ResolveLock(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getBytes),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getOptional(in, RegionCodecs::getTime));
            case TXN_HEARTBEAT ->
                    new RegionRequest.TxnHeartbeat(
                            header, in.getBytes(), RegionCodecs.getTime(in), in.getVarLong());
            case SCAN_LOCKS ->
                    new RegionRequest.ScanLocks(
                            header,
                            RegionCodecs.getRange(in),
                            RegionCodecs.getTime(in),
                            in.getVarInt());
            case SPLIT ->
                    new RegionRequest.Split(
                            header,
                            RegionCodecs.getList(in, RegionCodecs::getBytes),
                            RegionCodecs.getList(in, RegionCodecs::getRegionId));
            case TRANSFER_LEADER ->
                    new RegionRequest.TransferLeader(header, RegionCodecs.getNode(in));
            case COLLECT ->
                    new RegionRequest.Collect(header, RegionCodecs.getTime(in), in.getBoolean());
            case DESTROY -> new RegionRequest.Destroy(header, RegionCodecs.getRange(in));
            case RUN_PROGRAM -> getRunProgram(header, in, committed);
            case EXPORT ->
                    new RegionRequest.Export(
                            header,
                            VersionQuery.read(in),
                            RegionCodecs.getList(in, RegionCodecs::getTime));
            case LOAD ->
                    new RegionRequest.Load(
                            header,
                            new LoadPage(in.getBytes(), in.getBytes()),
                            RegionCodecs.getTime(in),
                            in.getBoolean());
            case INGEST ->
                    new RegionRequest.Ingest(
                            header,
                            new VersionPage(in.getBytes()),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getTime(in));
            case RESOLVE_RANGE ->
                    new RegionRequest.ResolveRange(
                            header,
                            RegionCodecs.getRange(in),
                            RegionCodecs.getTime(in),
                            RegionCodecs.getOptional(in, RegionCodecs::getTime));
            default -> throw new CorruptBytes("region request of kind " + number);
        };
    }

    private static List<CommittedTxn> committed(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get get -> get.committed();
            case RegionRequest.Scan scan -> scan.committed();
            case RegionRequest.RunProgram run -> run.committed();
            default -> List.of();
        };
    }

    private static void putCommitted(CommittedTxn txn, ByteWriter out) {
        RegionCodecs.putTime(txn.start(), out);
        RegionCodecs.putTime(txn.commit(), out);
    }

    private static CommittedTxn getCommitted(ByteReader in) {
        return new CommittedTxn(RegionCodecs.getTime(in), RegionCodecs.getTime(in));
    }

    private static int number(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get get -> get.bytesMax() == Integer.MAX_VALUE ? GET : GET_SOME;
            case RegionRequest.Scan _ -> SCAN;
            case RegionRequest.ScanEach _ -> SCAN_EACH;
            case RegionRequest.Prewrite _ -> PREWRITE;
            case RegionRequest.PessimisticLock _ -> PESSIMISTIC_LOCK;
            case RegionRequest.PessimisticRollback _ -> PESSIMISTIC_ROLLBACK;
            case RegionRequest.Validate _ -> VALIDATE;
            case RegionRequest.CheckSecondaryLocks _ -> CHECK_SECONDARY_LOCKS;
            case RegionRequest.Commit _ -> COMMIT;
            case RegionRequest.Rollback _ -> ROLLBACK;
            case RegionRequest.CheckTxnStatus _ -> CHECK_TXN_STATUS;
            case RegionRequest.ResolveLock _ -> RESOLVE_LOCK;
            case RegionRequest.TxnHeartbeat _ -> TXN_HEARTBEAT;
            case RegionRequest.ScanLocks _ -> SCAN_LOCKS;
            case RegionRequest.Split _ -> SPLIT;
            case RegionRequest.TransferLeader _ -> TRANSFER_LEADER;
            case RegionRequest.Collect _ -> COLLECT;
            case RegionRequest.Destroy _ -> DESTROY;
            case RegionRequest.RunProgram _ -> RUN_PROGRAM;
            case RegionRequest.ResolveRange _ -> RESOLVE_RANGE;
            case RegionRequest.Export _ -> EXPORT;
            case RegionRequest.Ingest _ -> INGEST;
            case RegionRequest.Load _ -> LOAD;
        };
    }

    private static RegionRequest getGet(
            RegionHeader header, ByteReader in, boolean bounded, List<CommittedTxn> committed) {
        List<ByteSlice> keys = RegionCodecs.getList(in, RegionCodecs::getBytes);
        Timestamp read = RegionCodecs.getTime(in);
        List<Timestamp> resolved = RegionCodecs.getList(in, RegionCodecs::getTime);
        int bytesMax = bounded ? in.getVarInt() : Integer.MAX_VALUE;
        return new RegionRequest.Get(header, keys, bytesMax, read, resolved, committed);
    }

    private static void putScan(RegionRequest.Scan scan, ByteWriter out) {
        RegionCodecs.putRange(scan.range(), out);
        out.putBoolean(scan.reverse());
        out.putVarInt(scan.limit());
        out.putVarInt(scan.bytesMax());
        RegionCodecs.putTime(scan.read(), out);
        RegionCodecs.putList(scan.resolved(), out, RegionCodecs::putTime);
    }

    private static RegionRequest getScan(
            RegionHeader header, ByteReader in, List<CommittedTxn> committed) {
        return new RegionRequest.Scan(
                header,
                RegionCodecs.getRange(in),
                in.getBoolean(),
                in.getVarInt(),
                in.getVarInt(),
                RegionCodecs.getTime(in),
                RegionCodecs.getList(in, RegionCodecs::getTime),
                committed);
    }

    private static void putRunProgram(RegionRequest.RunProgram run, ByteWriter out) {
        RegionCodecs.putRange(run.range(), out);
        out.putVarInt(run.keysMax());
        RegionCodecs.putTime(run.read(), out);
        RegionCodecs.putList(run.resolved(), out, RegionCodecs::putTime);
        out.putBytes(run.program());
    }

    private static RegionRequest getRunProgram(
            RegionHeader header, ByteReader in, List<CommittedTxn> committed) {
        return new RegionRequest.RunProgram(
                header,
                RegionCodecs.getRange(in),
                in.getVarInt(),
                RegionCodecs.getTime(in),
                RegionCodecs.getList(in, RegionCodecs::getTime),
                in.getBytes(),
                committed);
    }

    private static void putPrewrite(RegionRequest.Prewrite prewrite, ByteWriter out) {
        RegionCodecs.putList(prewrite.mutations(), out, RequestCodec::putMutation);
        out.putBytes(prewrite.primary());
        RegionCodecs.putTime(prewrite.start(), out);
        RegionCodecs.putTime(prewrite.forUpdate(), out);
        out.putVarLong(prewrite.ttlMillis());
        out.putBoolean(prewrite.onePhase());
        RegionCodecs.putTime(prewrite.maxCommit(), out);
        LockCodes.putProtocol(prewrite.protocol(), out);
        RegionCodecs.putList(prewrite.secondaries(), out, RegionCodecs::putBytes);
        out.putVarLong(prewrite.waitMillis());
    }

    private static RegionRequest getPrewrite(RegionHeader header, ByteReader in) {
        return new RegionRequest.Prewrite(
                header,
                RegionCodecs.getList(in, RequestCodec::getMutation),
                in.getBytes(),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                in.getVarLong(),
                in.getBoolean(),
                RegionCodecs.getTime(in),
                LockCodes.getProtocol(in),
                RegionCodecs.getList(in, RegionCodecs::getBytes),
                in.getVarLong());
    }

    private static void putMutation(Mutation mutation, ByteWriter out) {
        RegionCodecs.putLockKind(mutation.kind(), out);
        out.putBytes(mutation.key());
        out.putBytes(mutation.value());
        out.putBoolean(mutation.mustNotExist());
        out.putBoolean(mutation.pessimistic());
        RegionCodecs.putTime(mutation.conflictFloor(), out);
        LockCodes.putMode(mutation.mode(), out);
    }

    private static Mutation getMutation(ByteReader in) {
        return new Mutation(
                RegionCodecs.getLockKind(in),
                in.getBytes(),
                in.getBytes(),
                in.getBoolean(),
                in.getBoolean(),
                RegionCodecs.getTime(in),
                LockCodes.getMode(in));
    }

    private static void putPessimisticLock(RegionRequest.PessimisticLock lock, ByteWriter out) {
        RegionCodecs.putList(lock.keys(), out, RegionCodecs::putBytes);
        out.putBytes(lock.primary());
        RegionCodecs.putTime(lock.start(), out);
        RegionCodecs.putTime(lock.forUpdate(), out);
        out.putVarLong(lock.ttlMillis());
        out.putVarLong(lock.waitMillis());
        out.putBoolean(lock.mustNotExist());
        out.putBoolean(lock.newest());
        out.putBoolean(lock.returnValues());
        LockCodes.putMode(lock.mode(), out);
        RegionCodecs.putOptional(lock.upgraded(), out, RequestCodec::putHeld);
    }

    private static RegionRequest getPessimisticLock(RegionHeader header, ByteReader in) {
        return new RegionRequest.PessimisticLock(
                header,
                RegionCodecs.getList(in, RegionCodecs::getBytes),
                in.getBytes(),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                in.getVarLong(),
                in.getVarLong(),
                in.getBoolean(),
                in.getBoolean(),
                in.getBoolean(),
                LockCodes.getMode(in),
                RegionCodecs.getOptional(in, RequestCodec::getHeld));
    }

    private static void putHeld(HeldLock held, ByteWriter out) {
        LockCodes.putMode(held.mode(), out);
        RegionCodecs.putTime(held.since(), out);
    }

    private static HeldLock getHeld(ByteReader in) {
        return new HeldLock(LockCodes.getMode(in), RegionCodecs.getTime(in));
    }

    private static void putValidate(RegionRequest.Validate validate, ByteWriter out) {
        RegionCodecs.putList(validate.spans(), out, RegionCodecs::putRange);
        RegionCodecs.putTime(validate.start(), out);
        RegionCodecs.putTime(validate.snapshot(), out);
        RegionCodecs.putTime(validate.commit(), out);
        RegionCodecs.putList(validate.resolved(), out, RegionCodecs::putTime);
    }

    private static RegionRequest getValidate(RegionHeader header, ByteReader in) {
        return new RegionRequest.Validate(
                header,
                RegionCodecs.getList(in, RegionCodecs::getRange),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                RegionCodecs.getList(in, RegionCodecs::getTime));
    }

    private static void putCheckSecondaryLocks(
            RegionRequest.CheckSecondaryLocks check, ByteWriter out) {
        RegionCodecs.putList(check.keys(), out, RegionCodecs::putBytes);
        RegionCodecs.putTime(check.start(), out);
        RegionCodecs.putTime(check.caller(), out);
        out.putBoolean(check.rollbackIfMissing());
    }

    private static RegionRequest getCheckSecondaryLocks(RegionHeader header, ByteReader in) {
        return new RegionRequest.CheckSecondaryLocks(
                header,
                RegionCodecs.getList(in, RegionCodecs::getBytes),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                in.getBoolean());
    }

    private static void putCheckTxnStatus(RegionRequest.CheckTxnStatus check, ByteWriter out) {
        out.putBytes(check.primary());
        RegionCodecs.putTime(check.start(), out);
        RegionCodecs.putTime(check.caller(), out);
        RegionCodecs.putTime(check.now(), out);
        out.putBoolean(check.rollbackIfMissing());
        out.putBoolean(check.resolvingPessimistic());
    }

    private static RegionRequest getCheckTxnStatus(RegionHeader header, ByteReader in) {
        return new RegionRequest.CheckTxnStatus(
                header,
                in.getBytes(),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                RegionCodecs.getTime(in),
                in.getBoolean(),
                in.getBoolean());
    }
}
