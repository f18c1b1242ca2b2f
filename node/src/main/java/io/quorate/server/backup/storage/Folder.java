package io.quorate.server.backup.storage;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The folder of one backup. Folders sort in the order in which their backups began.
///
/// @param isFinished false while the backup runs, and after it was interrupted
public record Folder(String name, int number, boolean isFinished) implements Comparable<Folder> {
    static final String PARTIAL = ".partial";

    private static final Pattern NAME =
            Pattern.compile("(\\d{6,9})-(?:full|incremental)(?:-[0-9a-f]{16})?(\\.partial)?");

    private static final Comparator<Folder> ORDER =
            Comparator.comparingInt(Folder::number).thenComparing(Folder::name);

    /// Null if no backup has such a name.
    public static @Nullable Folder named(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new Folder(name, Integer.parseInt(parts.group(1)), parts.group(2) == null)
                : null;
    }

    /// The unfinished folder that follows the existing ones, which are sorted.
    static Folder after(List<Folder> existing, boolean isFull, String suffix) {
        int number = existing.isEmpty() ? 1 : existing.getLast().number + 1;
        String kind = isFull ? "full" : "incremental";
        return new Folder(
                String.format(Locale.ROOT, "%06d-%s%s", number, kind, suffix), number, false);
    }

    @Override
    public int compareTo(Folder other) {
        return ORDER.compare(this, other);
    }
}
