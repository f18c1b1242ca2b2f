package io.quorate.sql.type.embedding;

import static io.quorate.sql.type.embedding.FloatKernels.COLUMNS;

import io.quorate.sql.type.embedding.FloatKernels.Term;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorSpecies;

/// Sums the blocks of [FloatKernels] with vector instructions, four or eight columns at a time. This class can be loaded only
/// after [VectorApi#load] has succeeded.
final class SimdKernels {
    private static final VectorSpecies<Float> SPECIES =
            FloatVector.SPECIES_PREFERRED.length() >= COLUMNS
                    ? FloatVector.SPECIES_256
                    : FloatVector.SPECIES_128;

    private SimdKernels() {}

    /// Whether the processor's registers are wide enough.
    static boolean isSupported() {
        return FloatVector.SPECIES_PREFERRED.length() >= SPECIES.length();
    }

    /// Computes exactly what [FloatKernels#sumBlocks] does. It passes no vector to a method of ours, because a call that the JIT
    /// does not inline would move the vector to the heap.
    static float sumBlocks(Term term, float[] a, float[] b, int bFrom, int count) {
        float sum = 0;
        for (int column = 0; column < COLUMNS; column += SPECIES.length()) {
            FloatVector row0 = FloatVector.zero(SPECIES);
            FloatVector row1 = row0;
            FloatVector row2 = row0;
            FloatVector row3 = row0;
            for (int i = column; i < count; i += COLUMNS) {
                FloatVector left = FloatVector.fromArray(SPECIES, a, i);
                FloatVector right = FloatVector.fromArray(SPECIES, b, bFrom + i);
                FloatVector terms;
                if (term == Term.PRODUCT) {
                    terms = left.mul(right);
                } else {
                    FloatVector difference = left.sub(right);
                    terms =
                            term == Term.SQUARED_DIFFERENCE
                                    ? difference.mul(difference)
                                    : difference.abs();
                }
                // The sums rotate, and are back in their places after each block.
                FloatVector updated = row0.add(terms);
                row0 = row1;
                row1 = row2;
                row2 = row3;
                row3 = updated;
            }
            FloatVector columns = row0.add(row1).add(row2.add(row3));
            for (int lane = 0; lane < SPECIES.length(); lane++) {
                sum += columns.lane(lane);
            }
        }
        return sum;
    }
}
