package io.github.indexercoordinator.node.doctor;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which versions may run in the same fleet: those that are at most one minor version apart. */
final class Versions {
    private static final Pattern MAJOR_MINOR = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})(?:\\D.*)?");

    /** The last minor version of one major version, and the first of the next. */
    private static final List<String> MAJOR_STEP = List.of("1.2", "2.0");

    private Versions() {}

    static boolean areAdjacent(String one, String other) {
        Matcher first = MAJOR_MINOR.matcher(one);
        Matcher second = MAJOR_MINOR.matcher(other);
        if (!first.matches() || !second.matches()) {
            return one.equals(other);
        }
        if (MAJOR_STEP.contains(majorAndMinor(first)) && MAJOR_STEP.contains(majorAndMinor(second))) {
            return true;
        }
        int apart = Integer.parseInt(first.group(2)) - Integer.parseInt(second.group(2));
        return first.group(1).equals(second.group(1)) && Math.abs(apart) <= 1;
    }

    private static String majorAndMinor(Matcher version) {
        return version.group(1) + "." + version.group(2);
    }
}
