package io.github.indexercoordinator.simulation;

import java.util.List;
import java.util.SplittableRandom;

/** One stream of random choices. Drawing from it does not affect any other stream. */
public final class Dice {
    private final SplittableRandom random;

    /** Creates the stream that the seed and the purpose determine. */
    public Dice(long seed, String purpose) {
        random = new SplittableRandom(new SplittableRandom(seed).nextLong() + purpose.hashCode());
    }

    public long upTo(long most) {
        return most <= 0 ? 0 : random.nextLong(most);
    }

    /** A number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    public boolean chance(double share) {
        return random.nextDouble() < share;
    }

    public <T> T anyOf(List<T> choices) {
        return choices.get(below(choices.size()));
    }
}
