package io.quorate.sql.type.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FloatKernelsTest {
    private static final int OFFSET = 3;

    @Test
    void sumsAreCloseToThoseInDoublePrecision() {
        Random random = new Random(1);
        for (int length = 1; length < 200; length++) {
            float[] a = floats(length, random);
            float[] b = floats(length + OFFSET, random);
            double dot = 0;
            double squares = 0;
            double differences = 0;
            for (int i = 0; i < length; i++) {
                double other = b[OFFSET + i];
                dot += a[i] * other;
                squares += Math.pow(a[i] - other, 2);
                differences += Math.abs(a[i] - other);
            }
            assertThat(
                            new double[] {
                                FloatKernels.dot(a, b, OFFSET),
                                FloatKernels.squaredDistance(a, b, OFFSET),
                                FloatKernels.manhattanDistance(a, b, OFFSET)
                            })
                    .containsExactly(new double[] {dot, squares, differences}, within(1e-3));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED, true",
        "--add-modules=jdk.incubator.vector -XX:MaxVectorSize=16, true",
        "--add-modules=jdk.incubator.vector -XX:TieredStopAtLevel=1, false",
        "-ea, false"
    })
    void everyJvmComputesTheSameBits(String options, boolean usesVectorApi)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(options.split(" ")));
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .endsWith(checksum() + " " + usesVectorApi);
        assertThat(process.waitFor()).isZero();
    }

    public static void main(String[] arguments) {
        System.out.print(checksum() + " " + VectorApi.load());
    }

    private static int checksum() {
        Random random = new Random(2);
        List<Float> sums = new ArrayList<>();
        for (int length = 1; length < 400; length += 7) {
            float[] a = floats(length, random);
            float[] b = floats(length + OFFSET, random);
            sums.add(FloatKernels.dot(a, b, OFFSET));
            sums.add(FloatKernels.squaredDistance(a, b, OFFSET));
            sums.add(FloatKernels.manhattanDistance(a, b, OFFSET));
        }
        return sums.hashCode();
    }

    private static float[] floats(int length, Random random) {
        float[] floats = new float[length];
        for (int i = 0; i < length; i++) {
            floats[i] = random.nextFloat(-2, 2);
        }
        return floats;
    }
}
