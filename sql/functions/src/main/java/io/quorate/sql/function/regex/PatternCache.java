package io.quorate.sql.function.regex;

import io.quorate.sql.function.Signature;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.regex.Regex;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The compiled patterns of one call site. Most patterns are constants; a join with a table of patterns cycles through
/// a few. For many threads: a lost update costs a compilation.
final class PatternCache {
    private static final int KEPT_LENGTH_MAX = 256;
    private static final int RECENT_MAX = 128;

    private record Key(String pattern, String flags) {}

    private volatile @Nullable Regex last;

    /// Kept only until the next collection: plans are cached, and do not count it.
    private volatile WeakReference<Map<Key, Regex>> recent = new WeakReference<>(null);

    private final CharClasses classes;

    PatternCache(Signature call) {
        classes = call.classes();
    }

    Regex of(String pattern, String flags) {
        Regex regex = last;
        if (regex != null && regex.isOf(pattern, flags)) {
            return regex;
        }
        Map<Key, Regex> known = recent.get();
        if (known == null || known.size() > RECENT_MAX) {
            known = new ConcurrentHashMap<>();
            recent = new WeakReference<>(known);
        }
        Key key = new Key(pattern, flags);
        regex = known.get(key);
        if (regex == null) {
            regex = Regex.compile(pattern, flags, classes);
            known.put(key, regex);
        }
        if (pattern.length() + flags.length() <= KEPT_LENGTH_MAX) {
            last = regex;
        }
        return regex;
    }
}
