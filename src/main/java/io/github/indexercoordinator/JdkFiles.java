package io.github.indexercoordinator;

import io.github.indexercoordinator.store.link.TrustedCertificates;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads files of the Java installation in advance. A JVM reads some of them only on first use, which may be a node's
 * first alert. By then, a Java update may have replaced or deleted them. The JDK's classes are safe, because their file
 * stays open.
 */
final class JdkFiles {
    private static final Logger LOG = LoggerFactory.getLogger(JdkFiles.class);

    /**
     * The classes whose static initializers read the files. Some have no public entry point short of a TLS handshake.
     */
    private static final List<String> READERS = List.of(
            "javax.crypto.JceSecurity", // java.security and the crypto policy
            "sun.security.util.UntrustedCertificates", // blocked.certs
            "java.time.zone.ZoneRulesProvider", // tzdb.dat
            "sun.util.calendar.ZoneInfoFile", // tzdb.dat, for java.util.TimeZone
            "java.lang.management.ManagementFactory", // libmanagement.so
            "com.sun.management.internal.PlatformMBeanProviderImpl", // libmanagement_ext.so
            "jdk.net.ExtendedSocketOptions"); // libextnet.so

    private JdkFiles() {}

    /** Loads what a node may need later. Blocks. */
    static void load() {
        for (String reader : READERS) {
            try {
                Class.forName(reader);
            } catch (ClassNotFoundException | LinkageError e) {
                LOG.debug("cannot load {} in advance", reader, e);
            }
        }
        TrustedCertificates.retainJvmStore();
    }
}
