package io.quorate.sql.exec.runtime;

import io.quorate.sql.function.CallContext;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hands out a result for as long as [the session's state][CallContext#sessionState] is the one in
/// which its computation began.
final class SessionBound implements Frame.Resource {
    /// The current result is the last. Outdated ones stay while an invocation may still read them.
    private final List<Version> versions = new ArrayList<>(1);

    private static final class Version {
        private final Object state;
        private final Frame.Resource result;
        private int readers;

        Version(Object state, Frame.Resource result) {
            this.state = state;
            this.result = result;
        }
    }

    /// Returns the current result, or makes a new one.
    ///
    /// @param reader may read the result until it ends; null if the caller is done with it at once
    Frame.Resource get(
            CallContext session, @Nullable Frame reader, Supplier<? extends Frame.Resource> maker) {
        Object state = session.sessionState();
        if (versions.isEmpty() || !versions.getLast().state.equals(state)) {
            closeUnread();
            versions.add(new Version(state, maker.get()));
        }
        Version current = versions.getLast();
        if (reader != null) {
            current.readers++;
            reader.onClose(() -> current.readers--);
        }
        return current.result;
    }

    private void closeUnread() {
        for (Iterator<Version> each = versions.iterator(); each.hasNext(); ) {
            Version version = each.next();
            if (version.readers == 0) {
                each.remove();
                version.result.close();
            }
        }
    }

    @Override
    public void close() {
        versions.forEach(version -> version.result.close());
        versions.clear();
    }
}
