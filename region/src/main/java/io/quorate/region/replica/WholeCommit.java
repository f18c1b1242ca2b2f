package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Prewritten;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.command.PrewriteCommand;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An async commit whose prewrites all reach one store in one call. The store decides it when they
/// are applied, and so needs no notice.
///
/// Without a further rule, a transaction could end both ways:
///
/// 1. The store applies all prewrites, and shows the commit to readers.
/// 2. Its reply is lost, or the gateway's statement is cancelled.
/// 3. The gateway rolls back the primary key at a new leader, which lacks the decision.
///
/// So a store decides only if the [call permits it][RegionCall#leaderDecides]. Such a gateway rolls
/// back only after a key is sure never to be prewritten.
public final class WholeCommit {
    private final List<Prewrite> prewrites;

    private WholeCommit(List<Prewrite> prewrites) {
        this.prewrites = prewrites;
    }

    /// Returns the commit that these calls make up. Returns null if they do not permit a decision, or
    /// lack a key that the primary lists.
    public static @Nullable WholeCommit of(List<RegionCall> calls) {
        if (calls.isEmpty() || !calls.getFirst().leaderDecides()) {
            return null;
        }
        Timestamp start = ((Prewrite) calls.getFirst().request()).start();
        List<Prewrite> prewrites = new ArrayList<>(calls.size());
        List<ByteSlice> others = new ArrayList<>();
        List<ByteSlice> listed = null;
        for (RegionCall call : calls) {
            Prewrite prewrite = (Prewrite) call.request();
            Check.that(
                    call.leaderDecides()
                            && prewrite.start().equals(start)
                            && prewrite.protocol() == CommitProtocol.ASYNC,
                    "the prewrites of a call belong to one async commit");
            prewrites.add(prewrite);
            for (ByteSlice key : PrewriteCommand.keysOf(prewrite)) {
                if (key.equals(prewrite.primary())) {
                    listed = prewrite.secondaries();
                } else {
                    others.add(key);
                }
            }
        }
        return others.equals(listed) ? new WholeCommit(prewrites) : null;
    }

    /// Decides the commit if every prewrite has succeeded. Returns the replies for the gateway, which
    /// then name the commit timestamp.
    ///
    /// @param replies of the regions, in the order of the calls
    /// @param leaders takes the notice that the gateway would have sent
    public List<RegionReply> decide(List<RegionReply> replies, Consumer<CommitNotice> leaders) {
        Timestamp commit = Timestamp.ZERO;
        List<CommitNotice.Part> parts = new ArrayList<>(prewrites.size());
        for (int i = 0; i < prewrites.size(); i++) {
            if (!(replies.get(i) instanceof Prewritten done) || done.error() != null) {
                return replies;
            }
            commit = Timestamp.max(commit, done.minCommit());
            Prewrite prewrite = prewrites.get(i);
            parts.add(
                    new CommitNotice.Part(
                            prewrite.header().region(), PrewriteCommand.keysOf(prewrite)));
        }
        leaders.accept(new CommitNotice(prewrites.getFirst().start(), commit, parts));
        return Collections.nCopies(parts.size(), new Prewritten(null, commit, commit));
    }
}
