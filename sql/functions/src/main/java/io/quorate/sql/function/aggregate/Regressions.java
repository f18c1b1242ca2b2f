package io.quorate.sql.function.aggregate;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import org.jspecify.annotations.Nullable;

/// `corr`, `covar_pop`, `regr_slope` and their kin, over pairs (Y, X) without a null. The sums of
/// squares run along by the method of Youngs and Cramer, as those of [Variances] do.
public final class Regressions {
    private Regressions() {}

    public static void register(Registry registry) {
        register(registry, "regr_count", s -> (Object) (long) s.n);
        register(registry, "regr_sxx", s -> s.n < 1 ? null : s.sxx);
        register(registry, "regr_syy", s -> s.n < 1 ? null : s.syy);
        register(registry, "regr_sxy", s -> s.n < 1 ? null : s.sxy);
        register(registry, "regr_avgx", s -> s.n < 1 ? null : s.sx / s.n);
        register(registry, "regr_avgy", s -> s.n < 1 ? null : s.sy / s.n);
        register(registry, "covar_pop", s -> s.n < 1 ? null : s.sxy / s.n);
        register(registry, "covar_samp", s -> s.n < 2 ? null : s.sxy / (s.n - 1));
        register(
                registry,
                "corr",
                s -> s.n < 1 || s.sxx == 0 || s.syy == 0 ? null : s.sxy / Math.sqrt(s.sxx * s.syy));
        register(
                registry,
                "regr_r2",
                s ->
                        s.n < 1 || s.sxx == 0
                                ? null
                                : s.syy == 0 ? 1.0 : s.sxy * s.sxy / (s.sxx * s.syy));
        register(registry, "regr_slope", s -> s.n < 1 || s.sxx == 0 ? null : s.sxy / s.sxx);
        register(
                registry,
                "regr_intercept",
                s -> s.n < 1 || s.sxx == 0 ? null : (s.sy - s.sx * s.sxy / s.sxx) / s.n);
    }

    @FunctionalInterface
    private interface Answer {
        @Nullable Object of(Sums sums);
    }

    private static void register(Registry registry, String name, Answer answer) {
        registry.aggregate(name, signature -> new Sums(answer));
    }

    private static final class Sums implements Accumulator {
        private final Answer answer;
        private double n;
        private double sx;
        private double sy;
        private double sxx;
        private double syy;
        private double sxy;

        Sums(Answer answer) {
            this.answer = answer;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null || arguments[1] == null) {
                return;
            }
            double y = Args.doubleAt(arguments, 0);
            double x = Args.doubleAt(arguments, 1);
            double before = n;
            n++;
            sx += x;
            sy += y;
            if (before == 0) {
                boolean finite = Double.isFinite(x) && Double.isFinite(y);
                sxx = Double.isFinite(x) ? 0 : Double.NaN;
                syy = Double.isFinite(y) ? 0 : Double.NaN;
                sxy = finite ? 0 : Double.NaN;
                return;
            }
            double fromX = x * n - sx;
            double fromY = y * n - sy;
            double scale = 1 / (n * before);
            sxx += fromX * fromX * scale;
            syy += fromY * fromY * scale;
            sxy += fromX * fromY * scale;
        }

        @Override
        public @Nullable Object result() {
            return answer.of(this);
        }
    }
}
