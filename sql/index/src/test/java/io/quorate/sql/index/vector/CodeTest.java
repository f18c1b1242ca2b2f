package io.quorate.sql.index.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.sql.type.embedding.FloatKernels;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CodeTest {
    /// Sparse vectors are the hard case for the rotation.
    @ParameterizedTest
    @ValueSource(ints = {3, 384, 1_536, 1_984})
    void productsAreEstimatedClosely(int dimensions) {
        VectorSpace space = spaceOf(dimensions);
        Random random = new Random(dimensions);
        int beyondBound = 0;
        for (int i = 0; i < 200; i++) {
            float[] left = sparse(space, dimensions, random);
            float[] right = sparse(space, dimensions, random);
            float exact = FloatKernels.dot(left, right);
            Code query = Code.of(space.rotate(left));
            Code stored = Code.decode(Code.of(space.rotate(right)).encode(), space.width());
            assertThat(Math.abs(query.product(stored.planes(), 0, stored.scale()) - exact))
                    .isLessThan(0.06f);
            beyondBound += exact > query.productBound(stored.planes(), 0) ? 1 : 0;
        }
        assertThat(beyondBound).isLessThan(4);
    }

    @Test
    void theStoredFormNeverChanges() {
        VectorSpace space = spaceOf(384);
        Code code = Code.of(space.rotate(sparse(space, 384, new Random(1))));
        assertThat(Location.checksumOf(code.encode())).isEqualTo(-174_089_877);
    }

    private static VectorSpace spaceOf(int dimensions) {
        return new VectorSpace(ExtensionTypes.VECTOR.withTypmod(dimensions), Distance.COSINE);
    }

    private static float[] sparse(VectorSpace space, int dimensions, Random random) {
        float[] elements = new float[dimensions];
        for (int i = 0; i < 4; i++) {
            elements[random.nextInt(dimensions)] = (float) random.nextGaussian();
        }
        return space.pointOf(DenseVector.of(ExtensionTypes.VECTOR, elements));
    }
}
