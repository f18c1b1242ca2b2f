package io.quorate.sql.session.plancache;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Characters to look something up by. One belongs to a [StatementText], which writes into it anew for
/// every text; maps hold copies.
final class TextKey {
    static final int LENGTH_MAX = 16 << 10;

    /// The characters that a number takes.
    static final int NUMBER_LENGTH = 3;

    private static final int DIGIT_BITS = 11;

    /// Keeps the digits of numbers apart from [Marks].
    private static final int ZERO = 1 << DIGIT_BITS;

    char[] characters;
    int length;
    private int hash;
    private boolean hasOverflowed;

    TextKey() {
        characters = new char[128];
    }

    private TextKey(TextKey other) {
        characters = Arrays.copyOf(other.characters, other.length);
        length = other.length;
        hash = other.hash;
    }

    void clear() {
        length = 0;
        hasOverflowed = false;
    }

    /// Whether something was left out for lack of room, so that the key must not be used.
    boolean hasOverflowed() {
        return hasOverflowed;
    }

    /// A space if it is empty.
    char last() {
        return length == 0 ? ' ' : characters[length - 1];
    }

    void add(char character) {
        if (reserve(1)) {
            characters[length++] = character;
        }
    }

    void add(String source, int start, int end) {
        if (reserve(end - start)) {
            source.getChars(start, end, characters, length);
            length += end - start;
        }
    }

    void addNumber(int number) {
        if (reserve(NUMBER_LENGTH)) {
            setNumber(length, number);
            length += NUMBER_LENGTH;
        }
    }

    void setNumber(int at, int number) {
        for (int i = 0; i < NUMBER_LENGTH; i++) {
            characters[at + i] = (char) (ZERO + (number >>> (i * DIGIT_BITS) & (ZERO - 1)));
        }
    }

    int numberAt(int at) {
        int number = 0;
        for (int i = 0; i < NUMBER_LENGTH; i++) {
            number |= (characters[at + i] - ZERO) << (i * DIGIT_BITS);
        }
        return number;
    }

    /// Removes a space at the end.
    void trim() {
        if (length > 0 && last() == ' ') {
            length--;
        }
    }

    /// Moves the characters from `tail` on into the place of those from `start` to `end`.
    void replaceWithTail(int start, int end, int tail) {
        char[] moved = Arrays.copyOfRange(characters, tail, length);
        System.arraycopy(characters, end, characters, start + moved.length, tail - end);
        System.arraycopy(moved, 0, characters, start, moved.length);
        length -= end - start;
    }

    private boolean reserve(int more) {
        if (length + more > characters.length) {
            if (length + more > LENGTH_MAX) {
                hasOverflowed = true;
                return false;
            }
            characters = Arrays.copyOf(characters, Math.min(LENGTH_MAX, 2 * (length + more)));
        }
        return true;
    }

    /// To be called when it is complete. The hash is that of the characters as String has it, made four of them
    /// at a time.
    void close() {
        int sum = 0;
        int i = 0;
        for (; i + 3 < length; i += 4) {
            sum =
                    923521 * sum
                            + 29791 * characters[i]
                            + 961 * characters[i + 1]
                            + 31 * characters[i + 2]
                            + characters[i + 3];
        }
        for (; i < length; i++) {
            sum = 31 * sum + characters[i];
        }
        hash = sum;
    }

    TextKey copy() {
        return new TextKey(this);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TextKey key
                && hash == key.hash
                && Arrays.equals(characters, 0, length, key.characters, 0, key.length);
    }
}
