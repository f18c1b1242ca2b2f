package io.quorate.testing;

/// Chooses between the short and the long form of a [Scaled] test.
public final class Tier {
    private Tier() {}

    public static boolean isLong() {
        return Boolean.getBoolean("quorate.full");
    }

    public static int size(int shortForm, int longForm) {
        return isLong() ? longForm : shortForm;
    }
}
