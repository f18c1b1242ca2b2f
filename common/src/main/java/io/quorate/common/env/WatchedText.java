package io.quorate.common.env;

/// A text whose reader can be cancelled: some regular expressions take years.
public final class WatchedText implements CharSequence {
    private static final int READS_PER_CHECK = 4_096;

    private final String text;
    private int reads;

    public WatchedText(String text) {
        this.text = text;
    }

    @Override
    public char charAt(int index) {
        if (++reads % READS_PER_CHECK == 0) {
            Cancellation.check();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
