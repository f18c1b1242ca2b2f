package io.quorate.server.backup.storage;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The folder of one backup. Folders sort in the order in which their backups began.
///
/// @param isFinished false while the backup runs, and after it was interrupted
public record Folder(String name, int number, Kind kind, boolean isFinished)
        implements Comparable<Folder> {
    static final String PARTIAL = ".partial";

    private static final Pattern NAME =
            Pattern.compile(
                    "(\\d{6,9})-(full|incremental|concurrent-full|merged)(?:-[0-9a-f]{16})?(\\.partial)?");

    private static final Comparator<Folder> ORDER =
            Comparator.comparingInt(Folder::number)
                    .thenComparing(Folder::isSequential)
                    .thenComparing(Folder::name);

    /// Full and incremental backups are taken one after the other, and form a location's *sequence*.
    /// The other kinds are written beside the sequence of a schedule. They repeat a number of the sequence.
    public enum Kind {
        FULL,
        INCREMENTAL,

        /// A full backup that the sequence does not wait for. It has the number of the backup that was
        /// the newest at its start.
        CONCURRENT_FULL,

        /// Replaces consecutive incremental backups, and has the number of the last one.
        MERGED;

        public boolean isSequential() {
            return this == FULL || this == INCREMENTAL;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// Null if no backup has such a name.
    public static @Nullable Folder named(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        Kind kind = Kind.valueOf(parts.group(2).toUpperCase(Locale.ROOT).replace('-', '_'));
        return new Folder(name, Integer.parseInt(parts.group(1)), kind, parts.group(3) == null);
    }

    /// Returns an unfinished folder whose name ends with the id of its backup.
    public static Folder withId(Kind kind, int number, long id) {
        return new Folder(
                digits(number) + "-" + kind.label() + "-" + HexFormat.of().toHexDigits(id),
                number,
                kind,
                false);
    }

    static String digits(int number) {
        return String.format(Locale.ROOT, "%06d", number);
    }

    public boolean isSequential() {
        return kind.isSequential();
    }

    /// Whether a directory has yet to rename the folder, or is deleting it.
    public boolean hasPartialName() {
        return name.endsWith(PARTIAL);
    }

    public Folder withFinished(boolean finished) {
        return new Folder(name, number, kind, finished);
    }

    @Override
    public int compareTo(Folder other) {
        return ORDER.compare(this, other);
    }
}
