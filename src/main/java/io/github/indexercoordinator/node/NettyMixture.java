package io.github.indexercoordinator.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning if the class path has Netty 4.1 modules alongside the 4.2 that the node needs. A build tool upgrades
 * only the modules that Vert.x depends on, so the node can work while the application's own clients fail.
 *
 * <p>The check reads each module's Maven metadata, and only in jars that contain Netty's own package. Netty's version
 * list would be misleading: a merged jar keeps only one module's list, and gRPC ships the list of its relocated copy.
 */
public final class NettyMixture {
    private static final Logger LOG = LoggerFactory.getLogger(NettyMixture.class);
    private static final AtomicBoolean CHECKED = new AtomicBoolean();

    private NettyMixture() {}

    /** Only the first call reads the class path. Call it once {@link VertxRequirements#unmet} has found Netty 4.2. */
    public static void warnOnce() {
        if (CHECKED.getAndSet(true)) {
            return;
        }
        SortedSet<String> outdated = new TreeSet<>();
        try {
            for (URL folder :
                    Collections.list(NettyMixture.class.getClassLoader().getResources("io/netty/"))) {
                addOutdatedModules(folder, outdated);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.debug("could not read the versions of all Netty modules", unreadable);
        }
        if (!outdated.isEmpty()) {
            LOG.warn(
                    "the class path mixes Netty 4.1 and 4.2, which can break the application's clients and the node:"
                            + " found {}; import version 4.2 of io.netty:netty-bom before any other BOM,"
                            + " or in Spring Boot set the property netty.version",
                    String.join(", ", outdated));
        }
    }

    private static void addOutdatedModules(URL folder, SortedSet<String> outdated) throws IOException {
        if (!(folder.openConnection() instanceof JarURLConnection connection)) {
            return;
        }
        // A cached file is shared with its other readers, and must not be closed.
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
            List<JarEntry> modules =
                    jar.stream().filter(NettyMixture::describesModule).toList();
            for (JarEntry entry : modules) {
                Properties module = new Properties();
                try (InputStream stream = jar.getInputStream(entry)) {
                    module.load(stream);
                }
                String version = module.getProperty("version", "");
                if (version.startsWith("4.1.")) {
                    outdated.add(module.getProperty("artifactId") + " " + version);
                }
            }
        }
    }

    private static boolean describesModule(JarEntry entry) {
        return entry.getName().startsWith("META-INF/maven/io.netty/")
                && entry.getName().endsWith("/pom.properties");
    }
}
