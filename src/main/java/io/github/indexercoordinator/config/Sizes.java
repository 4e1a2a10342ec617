package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and prints sizes in bytes, such as {@code 20MB} and {@code 1.5GiB}. */
public final class Sizes {
    // At most two decimals, because 1.000 means a thousand in many countries.
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,2})?)\\h*(?:B|([KMGT])(I?)B?)");
    private static final String PREFIXES = "KMGT";
    private static final long LARGEST = 1_000_000_000_000_000L;

    private Sizes() {}

    /** Parses a size. Only zero may omit its unit. */
    static long read(String text) throws InvalidValueException {
        if (text.equals("0")) {
            return 0;
        }
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            throw new InvalidValueException(
                    "must be a number with a unit (B, KB, MB, GB) such as 20MB, not " + Types.quote(text));
        }
        int power = size.group(2) == null ? 0 : PREFIXES.indexOf(size.group(2)) + 1;
        BigDecimal unit =
                BigDecimal.valueOf("I".equals(size.group(3)) ? 1024 : 1000).pow(power);
        BigDecimal bytes = new BigDecimal(size.group(1)).multiply(unit);
        if (bytes.compareTo(BigDecimal.valueOf(LARGEST)) > 0) {
            throw new InvalidValueException("must be at most " + show(LARGEST));
        }
        return bytes.longValue();
    }

    /** The exact size, in the largest unit that divides it. */
    public static String show(long bytes) {
        if (bytes == 0) {
            return "0";
        }
        for (int power = PREFIXES.length(); power > 0; power--) {
            long decimal = (long) Math.pow(1000, power);
            long binary = 1L << (10 * power);
            if (bytes % decimal == 0) {
                return bytes / decimal + PREFIXES.substring(power - 1, power) + "B";
            }
            if (bytes % binary == 0) {
                return bytes / binary + PREFIXES.substring(power - 1, power) + "iB";
            }
        }
        return bytes + "B";
    }
}
