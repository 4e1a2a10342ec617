package io.github.indexercoordinator.config.yaml;

import java.nio.file.Path;

/**
 * Where something was written: a file, one of its lines, or an environment variable. Sorts files by name and line, and
 * variables last.
 */
public record Place(String name, int line) implements Comparable<Place> {
    private static final int WHOLE_FILE = 0;
    private static final int VARIABLE = Integer.MAX_VALUE;

    public static Place file(Path file) {
        return new Place(file.toString(), WHOLE_FILE);
    }

    public static Place variable(String name) {
        return new Place(name, VARIABLE);
    }

    /** A line of this file, counted from 1. */
    public Place atLine(int number) {
        return isVariable() ? this : new Place(name, number);
    }

    public boolean isVariable() {
        return line == VARIABLE;
    }

    @Override
    public int compareTo(Place other) {
        if (isVariable() || other.isVariable() || name.equals(other.name)) {
            return Integer.compare(line, other.line);
        }
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return line == WHOLE_FILE || isVariable() ? name : name + ":" + line;
    }
}
