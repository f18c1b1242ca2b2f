package io.quorate.sql.internal.notice;

import io.quorate.sql.api.Session.Notice;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A session that can send notices while its statements run. For the session's thread.
public interface NoticeSender {
    /// From now on, notices go to `client` as they are raised. It may block, and must not throw.
    void sendNoticesTo(Consumer<Notice> client);

    /// Delays the notices of `work` until it ends, as far as memory allows.
    <T> T holdingNotices(Supplier<T> work);
}
