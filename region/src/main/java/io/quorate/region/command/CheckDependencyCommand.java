package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports whether a pending version has committed. The command writes nothing, so it is answered
/// only when the entries that it has seen are applied.
public record CheckDependencyCommand(Dependency dependency) implements WriteCommand {
    @Override
    public List<ByteSlice> keys() {
        return List.of(dependency.key());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        return Outcome.unchanged(new Done(obstacle(reader, dependency)));
    }

    /// Returns null if the reader has the version. It is not enough that the key has nothing newer,
    /// because that is also true if the version was lost.
    ///
    /// A writer whose entry was lost may send it again to the next leader, and then commits at a
    /// later timestamp. Others may have written the key before it, so that counts as a loss too.
    static @Nullable KeyError obstacle(MvccReader reader, Dependency dependency) {
        ByteSlice key = dependency.key();
        Version record = reader.recordOf(key, dependency.start());
        if (record != null && !record.isRollback() && !record.at().isAfter(dependency.commit())) {
            return null;
        }
        LockRecord lock = reader.locks(key).of(dependency.start());
        return lock != null && lock.hidesVersionFrom(dependency.commit())
                ? new KeyError.Locked(lock.info(key))
                : new KeyError.PessimisticLockNotFound(key);
    }
}
