package io.quorate.sql.index.vector;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.embedding.FloatKernels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Clusters points: bisects the largest cluster until there are enough, and then runs Lloyd's
/// algorithm. The result depends on the input alone.
final class KMeans {
    private static final int BISECTION_ROUNDS = 5;
    private static final int LLOYD_ROUNDS = 2;

    /// So many points are compared with a centroid while it is in the CPU's cache.
    private static final int TILE_POINTS = 16;

    private KMeans() {}

    /// @param members positions in the input; never empty
    @SuppressWarnings("ArrayRecordComponent") // Clusters are not compared.
    record Cluster(float[] centroid, List<Integer> members) {}

    /// Returns at most `count` clusters. If that is two or more, there are at least two, even for equal points.
    ///
    /// @param count from 1 to the number of points
    static List<Cluster> cluster(List<float[]> points, int count) {
        PriorityQueue<Cluster> largestFirst =
                new PriorityQueue<>(Comparator.comparingInt(each -> -each.members().size()));
        largestFirst.add(clusterOf(points, IntStream.range(0, points.size()).boxed().toList()));
        while (largestFirst.size() < count) {
            largestFirst.addAll(bisect(points, largestFirst.remove()));
        }
        return refine(points, List.copyOf(largestFirst), LLOYD_ROUNDS);
    }

    /// Starts from the halves along the direction of one member. Two single points as seeds would often split off an outlier.
    private static List<Cluster> bisect(List<float[]> points, Cluster whole) {
        float[] direction = points.get(whole.members().getFirst()).clone();
        for (int i = 0; i < direction.length; i++) {
            direction[i] -= whole.centroid()[i];
        }
        record Projection(int member, float length) {}
        List<Integer> sorted =
                whole.members().stream()
                        .map(each ->
                                new Projection(each, FloatKernels.dot(direction, points.get(each))))
                        .sorted(Comparator.comparingDouble(Projection::length))
                        .map(Projection::member)
                        .toList();
        int half = sorted.size() / 2;
        return refine(
                points,
                List.of(
                        clusterOf(points, sorted.subList(0, half)),
                        clusterOf(points, sorted.subList(half, sorted.size()))),
                BISECTION_ROUNDS);
    }

    /// Runs rounds of Lloyd's algorithm, and stops before one that would leave a single cluster.
    private static List<Cluster> refine(List<float[]> points, List<Cluster> initial, int rounds) {
        List<Integer> members = initial.stream().flatMap(each -> each.members().stream()).toList();
        List<float[]> own = members.stream().map(points::get).toList();
        List<Cluster> clusters = initial;
        for (int round = 0; round < rounds; round++) {
            int[] nearest = nearest(own, clusters.stream().map(Cluster::centroid).toList());
            Map<Integer, List<Integer>> groups = new TreeMap<>();
            for (int i = 0; i < nearest.length; i++) {
                groups.computeIfAbsent(nearest[i], _ -> new ArrayList<>()).add(members.get(i));
            }
            if (groups.size() < 2) {
                break;
            }
            clusters = groups.values().stream().map(each -> clusterOf(points, each)).toList();
        }
        return clusters;
    }

    private static Cluster clusterOf(List<float[]> points, List<Integer> members) {
        double[] sums = new double[points.getFirst().length];
        for (int member : members) {
            float[] point = points.get(member);
            for (int i = 0; i < sums.length; i++) {
                sums[i] += point[i];
            }
        }
        float[] mean = new float[sums.length];
        for (int i = 0; i < mean.length; i++) {
            mean[i] = (float) (sums[i] / members.size());
        }
        return new Cluster(mean, members);
    }

    /// For each point, the position of the nearest centroid.
    static int[] nearest(List<float[]> points, List<float[]> centroids) {
        int[] nearest = new int[points.size()];
        float[] least = new float[points.size()];
        Arrays.fill(least, Float.POSITIVE_INFINITY);
        for (int from = 0; from < nearest.length; from += TILE_POINTS) {
            int to = Math.min(nearest.length, from + TILE_POINTS);
            for (int position = 0; position < centroids.size(); position++) {
                Cancellation.step();
                float[] centroid = centroids.get(position);
                for (int i = from; i < to; i++) {
                    float distance = FloatKernels.squaredDistance(points.get(i), centroid);
                    if (distance < least[i]) {
                        least[i] = distance;
                        nearest[i] = position;
                    }
                }
            }
        }
        return nearest;
    }
}
