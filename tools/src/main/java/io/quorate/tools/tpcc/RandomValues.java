package io.quorate.tools.tpcc;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// The specification's random values. Ranges include both ends. Not thread-safe.
final class RandomValues {
    private static final List<String> SYLLABLES =
            List.of("BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING");
    private static final String ORIGINAL = "ORIGINAL";

    /// The constants of the non-uniform distributions. The two for last names must differ by 65 to 119, but not by 96
    /// or 112, so that the most frequent names are not also the most requested.
    private static final int LOADED_NAME_OFFSET = 201;

    private static final int REQUESTED_NAME_OFFSET = 118;
    private static final int CUSTOMER_OFFSET = 587;
    private static final int ITEM_OFFSET = 3_119;

    private final SplittableRandom random;
    private final Scale scale;

    RandomValues(long seed, Scale scale) {
        this.random = new SplittableRandom(seed);
        this.scale = scale;
    }

    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    boolean percent(int probability) {
        return random.nextInt(100) < probability;
    }

    /// @param min in units of the last digit, as is `max`
    BigDecimal decimal(int min, int max, int fractionDigits) {
        return BigDecimal.valueOf(between(min, max), fractionDigits);
    }

    void shuffle(List<?> list) {
        Collections.shuffle(list, random);
    }

    int district() {
        return between(1, Scale.DISTRICTS);
    }

    int customer() {
        return nonUniform(1_023, CUSTOMER_OFFSET, 1, scale.customers());
    }

    int item() {
        return nonUniform(8_191, ITEM_OFFSET, 1, scale.items());
    }

    /// Another warehouse than `home` with that probability, if there is one.
    int warehouse(int home, int remotePercent) {
        if (scale.warehouses() == 1 || !percent(remotePercent)) {
            return home;
        }
        int other = between(1, scale.warehouses() - 1);
        return other < home ? other : other + 1;
    }

    String lastNameOf(int customer) {
        return lastName(
                customer <= scale.lastNames()
                        ? customer - 1
                        : nonUniform(255, LOADED_NAME_OFFSET, 0, scale.lastNames() - 1));
    }

    String requestedLastName() {
        return lastName(nonUniform(255, REQUESTED_NAME_OFFSET, 0, scale.lastNames() - 1));
    }

    String letters(int lengthMin, int lengthMax) {
        return text(between(lengthMin, lengthMax), 'a', 'z');
    }

    String digits(int length) {
        return text(length, '0', '9');
    }

    /// The description of an item or its stock. One in ten marks a brand product.
    String productData() {
        StringBuilder data = new StringBuilder(letters(26, 50));
        if (percent(10)) {
            int at = between(0, data.length() - ORIGINAL.length());
            data.replace(at, at + ORIGINAL.length(), ORIGINAL);
        }
        return data.toString();
    }

    /// The specification's NURand.
    private int nonUniform(int mask, int offset, int min, int max) {
        return ((between(0, mask) | between(min, max)) + offset) % (max - min + 1) + min;
    }

    private static String lastName(int number) {
        return SYLLABLES.get(number / 100)
                + SYLLABLES.get(number / 10 % 10)
                + SYLLABLES.get(number % 10);
    }

    private String text(int length, char first, char last) {
        char[] text = new char[length];
        for (int i = 0; i < length; i++) {
            text[i] = (char) between(first, last);
        }
        return new String(text);
    }
}
