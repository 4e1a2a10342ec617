package io.github.indexercoordinator.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.CachedDirectory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;

/** A recorded release. The first two call themselves 0.1.0, so they are named after the format of their stored data. */
enum Release {
    FORMAT_1("54bbb14"),
    FORMAT_2("51e1fd7"),
    V0_2("0f7ecdf"),
    V0_3("27bf61d7"),
    V0_4("aca70610"),
    V0_5("fe605821"),
    V0_6("29ed665c"),
    V0_7("540bae4c"),
    V0_8("a90a12a2"),
    V0_9("cd60c2c9"),
    V1_0("ac0e0866"),
    V1_1("9f80b0a9"),
    V1_2("558bfb43"),
    V2_0("ebf887c7");

    /**
     * The release before the POM's version. It is the only one whose programs the tests run. The others are tested from
     * their recordings.
     */
    static final Release LAST = V1_2;

    static final Release NEWEST = values()[values().length - 1];

    static final Path CURRENT_JAR = Path.of("target/indexer-coordinator.jar").toAbsolutePath();

    private static final String BUILD = """
            set -euo pipefail
            git archive "$1" | tar -x -C "$2"
            cd "$2"
            # Static analysis takes most of the build time and does not change the classes.
            sed -i '/-Xplugin:ErrorProne/d; /-Werror/d' pom.xml
            ./mvnw --batch-mode --quiet -Dmaven.test.skip -Dspotless.check.skip package
            """;

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    Path fixture(String name) {
        return Path.of("src/test/releases", commit, name);
    }

    String read(String fixture) throws IOException {
        return Files.readString(fixture(fixture));
    }

    /** The release's built source tree, cached in {@code $RELEASE_CACHE} or {@code target/releases}. */
    Path tree() throws Exception {
        if (compareTo(LAST) < 0) {
            throw new IllegalStateException(this + " is older than the last release; test it from its recording");
        }
        Path cache = Path.of(System.getenv().getOrDefault("RELEASE_CACHE", "target/releases"));
        return CachedDirectory.get(cache.resolve(commit), tree -> {
            Process lookup = new ProcessBuilder("bash", "-c", "git cat-file -e " + commit).start();
            assumeTrue(lookup.waitFor() == 0, "needs git and a clone with full history");
            Programs.run(new ProcessBuilder("bash", "-c", BUILD, "build", commit, tree.toString()));
        });
    }

    Path jar() throws Exception {
        return tree().resolve("target/indexer-coordinator.jar");
    }

    /** Loads the release's classes and resources, and none of the current ones. */
    URLClassLoader openClasses() throws Exception {
        return new URLClassLoader(new URL[] {jar().toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }
}
