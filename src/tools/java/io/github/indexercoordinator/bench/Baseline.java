package io.github.indexercoordinator.bench;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The jar of another release, named by {@code BASELINE}, which some benchmarks compare with this build. */
record Baseline(Path jar) {
    static Optional<Baseline> fromEnvironment() {
        String path = System.getenv().getOrDefault("BASELINE", "");
        if (path.isEmpty()) {
            return Optional.empty();
        }
        if (!Files.isRegularFile(Path.of(path))) {
            throw new IllegalArgumentException("BASELINE must be the path of a release's jar: " + path);
        }
        return Optional.of(new Baseline(Path.of(path).toAbsolutePath()));
    }

    /** Loads that release beside this build. It must have the internal classes that the tools call. */
    ClassLoader classLoader() throws IOException {
        URL tools = Baseline.class.getProtectionDomain().getCodeSource().getLocation();
        ClassLoader libraries = new ClassLoader(Baseline.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.github.indexercoordinator.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }

            @Override
            public @Nullable URL getResource(String name) {
                return null; // The Lua scripts must be the release's too.
            }
        };
        return new URLClassLoader(new URL[] {jar.toUri().toURL(), tools}, libraries);
    }
}
