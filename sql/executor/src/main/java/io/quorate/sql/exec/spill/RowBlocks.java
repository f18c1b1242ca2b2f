package io.quorate.sql.exec.spill;

import io.quorate.common.check.Check;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows in memory, numbered from 0 in the order they came, all of one width.
///
/// The first ones are kept as they are. Of all others the whole numbers lie side by side and have no objects: the
/// collector of garbage stops everybody while it moves what is in use, and has two arrays to move for a thousand
/// rows.
public final class RowBlocks {
    private static final int BLOCK_ROWS = 1 << 10;

    /// So few that the collector moves them quickly; the rows of a small table are read again and again.
    private static final int FIRST_ROWS = 16 * BLOCK_ROWS;

    private static final int FIRST_ROOM = 16;

    /// Stands for NULL among the numbers; a column where it comes as itself has objects.
    private static final long NULL = 0xB5AD_4ECE_DA1C_E2A9L;

    private @Nullable Object[] @Nullable [] first = new Object[FIRST_ROOM][];
    private final List<Block> blocks = new ArrayList<>();
    private Layout layout = Layout.ofNulls(0);
    private int size;

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /// What the row would take as the next one.
    public long bytesOf(@Nullable Object[] row) {
        if (size < FIRST_ROWS) {
            return HeapSize.of(row) + HeapSize.REFERENCE;
        }
        return layout.fitting(row).bytesOf(row);
    }

    /// Keeps the first ones themselves: nobody may change them.
    public void add(@Nullable Object[] row) {
        if (size < FIRST_ROWS) {
            if (size == 0) {
                layout = Layout.ofNulls(row.length);
            }
            if (size == first.length) {
                first = Arrays.copyOf(first, 2 * size);
            }
            first[size] = row;
        } else {
            int place = size % BLOCK_ROWS;
            Layout wider = layout.fitting(row);
            if (place == 0) {
                blocks.add(new Block(wider));
            } else if (wider != layout) {
                blocks.add(blocks.removeLast().as(wider, place));
            }
            layout = wider;
            blocks.getLast().set(place, row);
        }
        size++;
    }

    /// Not to be changed.
    public @Nullable Object[] get(int number) {
        return number < FIRST_ROWS ? firstRow(number) : behind(new Object[0], number);
    }

    private @Nullable Object[] firstRow(int number) {
        return Check.present(first[number], "rows are there");
    }

    /// Other values, and then those of the row.
    public @Nullable Object[] behind(@Nullable Object[] others, int number) {
        return behind(others, number, null);
    }

    /// @param spare an earlier result for as many other values, which is overwritten; null for a new array
    public @Nullable Object[] behind(
            @Nullable Object[] others, int number, @Nullable Object @Nullable [] spare) {
        @Nullable Object[] both =
                spare == null ? new Object[others.length + layout.width()] : spare;
        System.arraycopy(others, 0, both, 0, others.length);
        if (number < FIRST_ROWS) {
            System.arraycopy(firstRow(number), 0, both, others.length, layout.width());
        } else {
            blocks.get((number - FIRST_ROWS) / BLOCK_ROWS)
                    .copy(number % BLOCK_ROWS, both, others.length);
        }
        return both;
    }

    /// Gives their room back, too.
    public void clear() {
        first = new Object[FIRST_ROOM][];
        blocks.clear();
        size = 0;
    }

    /// What a column's values are, in the order in which one kind takes in more than another.
    private enum Kind {
        NULLS,
        NUMBERS,
        OBJECTS;

        static Kind of(@Nullable Object value) {
            if (value == null) {
                return NULLS;
            }
            return value instanceof Long number && number != NULL ? NUMBERS : OBJECTS;
        }
    }

    /// Where the values of a row lie.
    private static final class Layout {
        private static final int NOWHERE = Integer.MIN_VALUE;

        private final Kind[] kinds;

        /// For each column its place among the numbers of a row, or, as `~place`, among the objects.
        private final int[] places;

        private final int numbers;
        private final int objects;

        Layout(Kind[] kinds) {
            this.kinds = kinds;
            places = new int[kinds.length];
            int nextNumber = 0;
            int nextObject = 0;
            for (int i = 0; i < kinds.length; i++) {
                places[i] =
                        switch (kinds[i]) {
                            case NULLS -> NOWHERE;
                            case NUMBERS -> nextNumber++;
                            case OBJECTS -> ~nextObject++;
                        };
            }
            numbers = nextNumber;
            objects = nextObject;
        }

        static Layout ofNulls(int width) {
            Kind[] kinds = new Kind[width];
            Arrays.fill(kinds, Kind.NULLS);
            return new Layout(kinds);
        }

        int width() {
            return kinds.length;
        }

        long bytesOf(@Nullable Object[] row) {
            long bytes = (long) Long.BYTES * numbers + (long) HeapSize.REFERENCE * objects;
            for (int i = 0; i < kinds.length; i++) {
                if (kinds[i] == Kind.OBJECTS) {
                    bytes += HeapSize.of(row[i]);
                }
            }
            return bytes;
        }

        /// This one if the row fits it.
        Layout fitting(@Nullable Object[] row) {
            Kind[] wider = null;
            for (int i = 0; i < kinds.length; i++) {
                Kind kind = Kind.of(row[i]);
                if (kind.compareTo(kinds[i]) > 0) {
                    wider = wider == null ? kinds.clone() : wider;
                    wider[i] = kind;
                }
            }
            return wider == null ? this : new Layout(wider);
        }
    }

    private static final class Block {
        private final Layout layout;

        /// Row by row.
        private final long[] numbers;

        private final @Nullable Object[] objects;

        Block(Layout layout) {
            this.layout = layout;
            numbers = new long[BLOCK_ROWS * layout.numbers];
            objects = new Object[BLOCK_ROWS * layout.objects];
        }

        void set(int number, @Nullable Object[] row) {
            int[] places = layout.places;
            int firstNumber = number * layout.numbers;
            int firstObject = number * layout.objects;
            for (int i = 0; i < places.length; i++) {
                int place = places[i];
                if (place >= 0) {
                    numbers[firstNumber + place] = row[i] instanceof Long value ? value : NULL;
                } else if (place != Layout.NOWHERE) {
                    objects[firstObject + ~place] = row[i];
                }
            }
        }

        void copy(int number, @Nullable Object[] target, int from) {
            int[] places = layout.places;
            int firstNumber = number * layout.numbers;
            int firstObject = number * layout.objects;
            for (int i = 0; i < places.length; i++) {
                int place = places[i];
                if (place >= 0) {
                    long value = numbers[firstNumber + place];
                    target[from + i] = value == NULL ? null : (Object) value;
                } else {
                    target[from + i] =
                            place == Layout.NOWHERE ? null : objects[firstObject + ~place];
                }
            }
        }

        /// The same rows, laid out otherwise.
        Block as(Layout other, int rows) {
            Block block = new Block(other);
            @Nullable Object[] row = new Object[layout.width()];
            for (int number = 0; number < rows; number++) {
                copy(number, row, 0);
                block.set(number, row);
            }
            return block;
        }
    }
}
