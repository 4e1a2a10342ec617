package io.github.indexercoordinator.bench;

import java.util.Arrays;
import java.util.Locale;

/** The sorted values of a repeated measurement. */
final class Samples {
    private final double[] sorted;

    private Samples(double[] sorted) {
        this.sorted = sorted;
    }

    static Samples of(double... values) {
        double[] copy = values.clone();
        Arrays.sort(copy);
        return new Samples(copy);
    }

    static Samples ofNanos(long[] nanos) {
        return of(Arrays.stream(nanos).asDoubleStream().toArray());
    }

    /** The value at this quantile, from 0 for the minimum to 1 for the maximum. */
    double quantile(double part) {
        return sorted[(int) Math.min(sorted.length - 1L, Math.round(part * (sorted.length - 1)))];
    }

    int count() {
        return sorted.length;
    }

    double median() {
        return quantile(0.5);
    }

    /** Formats the median, followed by the minimum and maximum in parentheses. */
    String spread(String format) {
        String form = format + " (" + format + "–" + format + ")";
        return form.formatted(median(), quantile(0), quantile(1));
    }

    static String micros(double nanos) {
        return String.format(Locale.ROOT, "%.0f µs", nanos / 1000);
    }
}
