package io.quorate.sql.exec.join;

import java.util.Arrays;

/// Leads from each row of a join's side to the next with the same key, and from the last to the first. Takes no room
/// while each key has one row.
final class RowRings {
    /// For each row at the most.
    static final int BYTES = 3 * Integer.BYTES / 2;

    private int[] followers = {};

    /// @param before the last row so far with the same key
    /// @param row higher than those before
    void add(int before, int row) {
        int known = followers.length;
        if (row >= known) {
            followers = Arrays.copyOf(followers, Math.max(row + 1, known / 2 * 3));
            for (int i = known; i < followers.length; i++) {
                followers[i] = i;
            }
        }
        followers[row] = followers[before];
        followers[before] = row;
    }

    int after(int row) {
        return row < followers.length ? followers[row] : row;
    }
}
