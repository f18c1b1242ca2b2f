package io.quorate.sql.exec.spill;

/// Which of several sorted runs has the next row.
final class RunHeap {
    /// Compares the next rows of two runs, given by their numbers.
    interface Heads {
        int compare(int left, int right);
    }

    private final Heads heads;

    /// Numbers of runs; each stands before those at 2i + 1 and 2i + 2.
    private final int[] heap;

    private int size;

    /// Of equal rows those of the run with the lower number come first.
    RunHeap(int runs, Heads heads) {
        this.heads = heads;
        heap = new int[runs];
        for (int run = 0; run < runs; run++) {
            heap[run] = run;
        }
        size = runs;
        for (int place = size / 2 - 1; place >= 0; place--) {
            sink(place);
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    int first() {
        return heap[0];
    }

    /// The first run has another next row, or none any more.
    void advanced(boolean hasMore) {
        if (!hasMore) {
            heap[0] = heap[--size];
        }
        sink(0);
    }

    private void sink(int from) {
        int place = from;
        int run = heap[place];
        while (2 * place + 1 < size) {
            int child = 2 * place + 1;
            if (child + 1 < size && isBefore(heap[child + 1], heap[child])) {
                child++;
            }
            if (!isBefore(heap[child], run)) {
                break;
            }
            heap[place] = heap[child];
            place = child;
        }
        heap[place] = run;
    }

    private boolean isBefore(int left, int right) {
        int compared = heads.compare(left, right);
        return compared < 0 || compared == 0 && left < right;
    }
}
