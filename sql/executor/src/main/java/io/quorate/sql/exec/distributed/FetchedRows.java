package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.ShuffleOutput.BlockRows;
import io.quorate.sql.row.LongValueReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One part of several outputs, fetched from where they are, one after the other.
///
/// Where one cannot be had, it ends with an error, and [#missing] names it.
final class FetchedRows implements RowSource {
    private static final long CALL_NANOS = 2_000_000_000L;
    private static final long PAUSE_NANOS = 50_000_000L;

    /// An output counts as lost after so many questions without an answer.
    private static final int UNANSWERED_MAX = 3;

    private final Env env;
    private final Deque<Output> outputs;
    private final int part;
    private final LongValueReader longValues;
    private final Deque<ByteSlice> blocks = new ArrayDeque<>();
    private @Nullable BlockRows block;
    private int nextBlock;
    private @Nullable TaskId missing;

    FetchedRows(Env env, List<Output> outputs, int part, LongValueReader longValues) {
        this.longValues = longValues;
        this.env = env;
        this.outputs = new ArrayDeque<>(outputs);
        this.part = part;
    }

    @Nullable TaskId missing() {
        return missing;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object[] row = block == null ? null : block.next();
            if (row != null) {
                return row;
            }
            ByteSlice following = blocks.poll();
            block = following == null ? null : new BlockRows(following, longValues);
            if (block == null) {
                Output output = outputs.peek();
                if (output == null) {
                    return null;
                }
                StageReply.Rows rows = fetch(output);
                blocks.addAll(rows.blocks());
                nextBlock += rows.blocks().size();
                if (rows.isLast()) {
                    outputs.remove();
                    nextBlock = 0;
                }
            }
        }
    }

    private StageReply.Rows fetch(Output output) {
        StageRequest request = new StageRequest.Fetch(output.task(), part, nextBlock);
        for (int tries = 1; tries <= UNANSWERED_MAX; tries++) {
            Cancellation.check();
            CallResult<StageReply> result =
                    Priority.BULK.call(() ->
                            env.network()
                                    .call(output.node(), StageWire.SERVICE, request, CALL_NANOS));
            if (result instanceof CallResult.Answered<StageReply>(StageReply reply)) {
                if (reply instanceof StageReply.Rows rows) {
                    return rows;
                }
                break;
            }
            if (tries < UNANSWERED_MAX) {
                Cancellation.sleep(env, PAUSE_NANOS);
            }
        }
        Cancellation.check();
        missing = output.task();
        throw new QuorateException(
                ErrorCode.CANNOT_CONNECT_NOW,
                "what " + output.task() + " left on " + output.node() + " cannot be had");
    }

    @Override
    public void close() {
        outputs.clear();
        blocks.clear();
        block = null;
    }
}
