package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The versions of this program and of the chart library that it bundles for the dashboard. */
public final class Version {
    private Version() {}

    /** The version that the build wrote into the jar, such as {@code 0.1.0}. */
    public static String current() {
        return read("version");
    }

    /** The version with the commit as build metadata, {@code 0.2.0+1a2b3c4}, if the jar was built from a clone. */
    public static String withCommit() {
        String commit = read("commit");
        return commit.matches("[0-9a-f]+") ? current() + "+" + commit : current();
    }

    /**
     * The version of the uPlot chart library, such as {@code 1.6.30}. The path of its files in the jar contains this
     * version.
     */
    public static String uplot() {
        return read("uplot");
    }

    private static String read(String name) {
        Properties properties = new Properties();
        try (InputStream in = JarText.open("/version.properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException("version.properties cannot be read from the jar", e);
        }
        return properties.getProperty(name, "unknown");
    }
}
